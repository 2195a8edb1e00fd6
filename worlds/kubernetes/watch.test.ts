import { PassThrough, Readable } from 'node:stream';
import { expect, it, onTestFinished } from 'vitest';
import { eventually } from '../../core/testing/eventually.ts';
import type { KubectlProcess } from './kubectl.ts';
import { watchResources } from './watch.ts';

const pod = (uid: string, resourceVersion: string) => ({
  metadata: { name: uid, uid, resourceVersion },
});

/** Replays responses of an API server, because a real one cannot be made to expire a watch. */
async function watch(
  lists: readonly object[],
  streams: readonly (readonly object[])[],
  maxOutageMs: number,
) {
  const seen: string[] = [];
  const requests: string[] = [];
  const controller = new AbortController();
  onTestFinished(() => controller.abort());
  const remaining = [...lists];
  const run = (): Promise<string> => {
    const list = remaining.shift();
    return list ? Promise.resolve(JSON.stringify(list)) : Promise.reject(new Error('Unauthorized'));
  };
  const spawn = (args: readonly string[]): KubectlProcess => {
    const lines = streams[requests.push(args.join(' ')) - 1]?.map(
      (each) => `${JSON.stringify(each)}\n`,
    );
    const stdout = lines === undefined ? new PassThrough() : Readable.from(lines);
    if (stdout instanceof PassThrough)
      controller.signal.addEventListener('abort', () => stdout.end());
    return {
      stdin: new PassThrough(),
      stdout,
      ended: Promise.resolve('connection reset'),
      stop: () => undefined,
    };
  };
  const lifecycle = {
    spawn,
    signal: controller.signal,
    fail: (error: unknown) => controller.abort(error),
  };
  await watchResources(
    'pods',
    { kubectl: { run, namespace: 'test' }, lifecycle, maxOutageMs },
    ({ metadata }, isDeleted) =>
      seen.push(`${metadata.name}@${metadata.resourceVersion ?? ''}${isDeleted ? ' deleted' : ''}`),
  );
  return { seen, requests, signal: controller.signal };
}

it('an expired watch resumes from a new list, and reports the deletions that it missed', async () => {
  const { seen, requests, signal } = await watch(
    [
      { metadata: { resourceVersion: '5' }, items: [pod('a', '3')] },
      { metadata: { resourceVersion: '40' }, items: [pod('b', '31')] },
    ],
    [
      [
        { type: 'MODIFIED', object: pod('a', '6') },
        { type: 'ERROR', object: { message: 'too old resource version' } },
      ],
    ],
    Infinity,
  );
  await eventually('the second watch', () => requests[1]);
  expect(seen).toEqual(['a@3', 'a@6', 'a@6 deleted', 'b@31']);
  expect(requests.map((request) => /resourceVersion=(\d+)/.exec(request)?.[1])).toEqual([
    '5',
    '40',
  ]);
  expect(signal.aborted).toBe(false);
});

it('a watch that cannot be resumed makes the cluster fail', async () => {
  const { signal } = await watch([{ metadata: { resourceVersion: '5' }, items: [] }], [[]], 0);
  await eventually('the failure', () => signal.aborted);
  expect(String(signal.reason)).toContain(
    'the watch of pods ended and could not be resumed: connection reset',
  );
});
