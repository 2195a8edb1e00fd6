// The input and the output of both jobs. Clients append `KEY:VALUE` to the Redis list `in`, and the
// job copies each value to the list `out:KEY`. To dtest, the whole pipeline is therefore a queue.
import { type StartingNode, redis, resp } from 'dtest';

/** Faults spare Redis, so that a lost or repeated record is the job's doing. */
export const store = { ...redis(), clients: true, faults: false };

export function locateStore({ roles }: StartingNode): Record<string, string> {
  return { REDIS_HOST: `${roles.store?.host}`, REDIS_PORT: `${roles.store?.port}` };
}

export const client = resp({
  enqueue: 'RPUSH in {key}:{value}',
  dequeue: 'LPOP out:{key}',
});

// cspell:ignore Xverify Dorg
/** Most of a run's CPU time goes into starting JVMs, so these options give up peak speed for a quick start. */
export const jvmOptions = [
  '-Xms128m',
  '-Xmx256m',
  '-Xverify:none',
  '-XX:+UseSerialGC',
  '-XX:TieredStopAtLevel=1',
  '-XX:CompileThresholdScaling=5',
  '-Dorg.slf4j.simpleLogger.showDateTime=true',
  "-Dorg.slf4j.simpleLogger.dateTimeFormat=yyyy-MM-dd'T'HH:mm:ss.SSS",
];
