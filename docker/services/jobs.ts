// Waits for the jobs that set up a cluster, such as one that joins its nodes or loads fixtures.
//
// A Compose file does not say which services are jobs, and a job often shares its image and most of
// its settings with the nodes. So dtest watches each service that depends on a node: a job ends, and a
// server listens on a port. One that does neither, such as a worker, is given the time of a start.
import type Docker from 'dockerode';
import { setTimeout as sleep } from 'node:timers/promises';
import { ExitedAtStart } from '../../core/cluster/incarnation.ts';
import { summarizeLog } from '../../core/cluster/log-summary.ts';
import type { Service } from '../../core/cluster/service.ts';
import type { WorldOptions } from '../../core/cluster/world.ts';
import { defaultStartTimeoutMs } from '../../core/cluster/world-traits.ts';
import { execute } from '../execute.ts';
import { listListeners, parseListeningPorts } from '../listening.ts';
import type { Member } from './start-order.ts';

export interface JobContext {
  readonly docker: Docker;
  readonly options: Pick<WorldOptions, 'system' | 'signal' | 'onProgress' | 'onWarning'>;
  readonly helperImage: string;
  readonly labels: Record<string, string>;
}

const pollIntervalMs = 250;

/** Resolves when the service has succeeded, or is evidently no job. Rejects with its log if it fails. */
export async function waitIfJob(
  { name, container, settings }: Member,
  service: Service,
  context: JobContext,
): Promise<void> {
  if (settings?.isPermanent === true || service.isOptional) return;
  const { system, signal, onProgress, onWarning } = context.options;
  const timeoutMs = system.traits?.startTimeoutMs ?? defaultStartTimeoutMs;
  const deadlineMs = performance.now() + timeoutMs;
  const fail = async (what: string, code: number): Promise<never> => {
    const log = summarizeLog(await service.logs());
    throw new ExitedAtStart(
      `Expected the job ${name} to succeed, but it ${what}; its log:\n${log}`,
      code,
    );
  };
  onProgress?.(`waiting for ${name} to complete, or to listen on a port`);
  await using sockets = await watchSockets(container, context);
  do {
    const { State: state } = await container.inspect();
    if (!state.Running && state.ExitCode === 0) return;
    if (!state.Running) return await fail(`exited with code ${state.ExitCode}`, state.ExitCode);
    if (await sockets.hasListener()) return;
    await sleep(pollIntervalMs, undefined, { signal });
  } while (performance.now() < deadlineMs);
  const last = (await service.listExits()).at(-1);
  if (last !== undefined && !last.hasRestarted)
    return await fail(`was still failing after ${timeoutMs / 1000} s`, last.code);
  onWarning?.(
    `the service ${name} neither ended nor listened within ${timeoutMs / 1000} s, so dtest goes on; if it is a job, raise \`startTimeoutMs\`, and otherwise give it \`restart: unless-stopped\` to skip this wait`,
  );
}

interface Sockets extends AsyncDisposable {
  hasListener(): Promise<boolean>;
}

/** The service's image may have no shell, so a helper joins its network namespace. A restart replaces that namespace. */
async function watchSockets(
  service: Docker.Container,
  { docker, helperImage, labels }: JobContext,
): Promise<Sockets> {
  const helper = await docker.createContainer({
    Image: helperImage,
    Labels: labels,
    StopSignal: 'SIGKILL',
    HostConfig: { NetworkMode: `container:${service.id}`, CapDrop: ['ALL'] },
  });
  let joinedStart: string | undefined;
  const listSockets = async (): Promise<string> => {
    const { StartedAt: start } = (await service.inspect()).State;
    if (start !== joinedStart) await helper.restart();
    joinedStart = start;
    return execute(helper, ['sh', '-c', listListeners]);
  };
  return {
    // The helper cannot join a service that has just exited, which the caller sees next.
    hasListener: () =>
      listSockets().then(
        (rows) => parseListeningPorts(rows).length > 0,
        () => false,
      ),
    async [Symbol.asyncDispose]() {
      await helper.remove({ force: true });
    },
  };
}
