import type { ChildProcess } from 'node:child_process';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { execaNode } from 'execa';
import { rngOf } from '../../core/math/rng.ts';
import type { SoakRequest, SoakOutcome } from './harness.ts';
import { findLeakedResources, watchDevices } from './leaks.ts';

export interface SoakResult extends SoakOutcome {
  readonly seed: number;
  /**
   * The resources that a killed dtest left before `dtest clean`. This shows that leak detection
   * works.
   */
  readonly abandoned: readonly string[];
  readonly left: readonly string[];
}

const harnessOptions = {
  ipc: true,
  detached: true,
  stdio: 'inherit',
  buffer: false,
  reject: false,
} as const;

/** Executes runs in sequence in a child process, and starts a new process after a kill. */
export async function* runLane(orders: Iterable<SoakRequest>): AsyncGenerator<SoakResult> {
  let harness: ChildProcess | undefined;
  for (const order of orders) {
    harness ??= execaNode(join(import.meta.dirname, 'harness.ts'), harnessOptions).nodeChildProcess;
    const { outcome, devices } = await awaitRun(harness, order);
    const findLeaks = async (): Promise<string[]> => [
      ...(await findLeakedResources(order)),
      ...devices(),
    ];
    let abandoned: readonly string[] = [];
    if (harness.killed || harness.exitCode !== null || harness.signalCode !== null) {
      harness = undefined;
      abandoned = await findLeaks();
      await execaNode(join(import.meta.dirname, '../../bin/dtest.js'), ['clean', '--leave-kept'], {
        reject: false,
      });
    }
    let left = await findLeaks();
    // The kernel frees a loop device shortly after its last use.
    for (let attempts = 0; left.length > 0 && attempts < 10; attempts++)
      left = await sleep(500).then(findLeaks);
    yield { seed: order.seed, ...outcome, abandoned, left };
  }
  harness?.disconnect();
}

async function awaitRun(
  harness: ChildProcess,
  order: SoakRequest,
): Promise<{ outcome: SoakOutcome; devices: () => string[] }> {
  const ended = Promise.withResolvers<SoakOutcome>();
  let watching: Promise<() => string[]> | undefined;
  let timer: NodeJS.Timeout | undefined;
  const onMessage = (message: SoakOutcome | 'injected'): void => {
    if (message !== 'injected') {
      if (!harness.killed) ended.resolve(message);
      return;
    }
    watching ??= watchDevices(order);
    if (order.isKilled)
      timer ??= setTimeout(() => harness.kill('SIGKILL'), rngOf(order.seed).int(0, 3000));
  };
  const onExit = (): void =>
    ended.resolve(
      harness.killed ? { verdict: 'killed' } : { verdict: 'error', reason: 'dtest ended' },
    );
  harness.on('message', onMessage).on('exit', onExit).send(order);
  const outcome = await ended.promise;
  clearTimeout(timer);
  harness.off('message', onMessage).off('exit', onExit);
  return { outcome, devices: (await watching) ?? (() => []) };
}
