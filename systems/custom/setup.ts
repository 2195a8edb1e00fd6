import { setTimeout as sleep } from 'node:timers/promises';
import type { Node } from '../../core/cluster.ts';
import type { SetupOptions } from '../../core/system.ts';
import { createDeadline } from './deadline.ts';
import type { SystemDefinition } from './definition.ts';
import { isNotLeaderText } from './failure-signals.ts';
import { runGuarded } from './guarded.ts';
import { formatError } from './outcomes.ts';
import type { SetupTarget } from './peer.ts';
import { probeNode } from './reachable.ts';
import { excerpt } from './raw-exchange.ts';
import { runShellCommand } from './shell-command.ts';
import { systemClock } from './system-clock.ts';

const deadlineMs = 180_000;
const pollIntervalMs = 100;
const graceMs = 10_000;
const commandDeadlineMs = 20_000;
const retryIntervalMs = 500;

interface SetupContext extends SetupOptions {
  /** The working directory of commands. */
  readonly folder: string;
  readonly createTarget: (node: Node, signal: AbortSignal) => SetupTarget;
}

/**
 * Runs the definition's `setup` once all nodes accept connections. Rejects if it throws or times
 * out, if a node exits first, and as soon as the signal aborts.
 */
export async function runSetup(
  { name, setup, roles }: Pick<SystemDefinition<unknown>, 'name' | 'setup' | 'roles'>,
  nodes: readonly Node[],
  { createTarget, folder, signal: interruption, onProgress }: SetupContext,
): Promise<void> {
  if (setup === undefined) return;
  using deadline = createDeadline(systemClock, deadlineMs);
  const signal = AbortSignal.any([deadline.signal, ...(interruption ? [interruption] : [])]);
  try {
    const waitForNodes = async (until: AbortSignal): Promise<void> => {
      for (const node of nodes) {
        const target = createTarget(node, until);
        if (roles?.[target.role ?? '']?.listens !== false)
          await waitUntilListening(node, target, onProgress);
      }
    };
    if (typeof setup === 'function') {
      await waitForNodes(signal);
    } else {
      // A command may be what makes a node listen, and is repeated if it comes too early.
      using grace = createDeadline(systemClock, graceMs);
      await waitForNodes(AbortSignal.any([signal, grace.signal])).catch((error: unknown) => {
        if (!grace.signal.aborted) throw error;
      });
    }
    onProgress?.('running `setup`');
    const targets = nodes.map((node) => createTarget(node, signal));
    if (typeof setup === 'function') await runGuarded(signal, () => setup(targets)).result;
    else for (const line of setup) await runUntilSuccess(line, folder, signal);
  } catch (error) {
    throw new Error(`expected the setup of ${name} to succeed, but: ${formatError(error)}`, {
      cause: error,
    });
  }
}

/** A node that listens may not lead yet, and `curl` exits with 0 after a refusal. */
async function runUntilSuccess(line: string, folder: string, signal: AbortSignal): Promise<void> {
  using deadline = createDeadline(systemClock, commandDeadlineMs);
  const either = AbortSignal.any([signal, deadline.signal]);
  let problem = `did not exit within ${commandDeadlineMs / 1000} s`;
  while (!either.aborted) {
    const { code, stdout, stderr } = await runShellCommand(line, folder, either);
    if (code === 0 && !isNotLeaderText(stdout + stderr)) return;
    if (code !== null) problem = `exited with code ${code}, and printed: ${stdout}${stderr}`;
    await sleep(retryIntervalMs);
  }
  throw new Error(excerpt(`"${line}" ${problem}`, 600));
}

async function waitUntilListening(
  node: Node,
  target: SetupTarget,
  onProgress: SetupOptions['onProgress'],
): Promise<void> {
  const { signal, address } = target;
  for (;;) {
    const obstacle = await probeNode(node, target, signal);
    if (obstacle === null) return;
    if (signal.aborted) throw new Error(`${node.id} did not listen on ${address}: ${obstacle}`);
    if (!(await node.isRunning())) {
      const lastLine = (await node.logs()).trimEnd().split('\n').at(-1) ?? '';
      throw new Error(`${node.id} exited before it listened; its log ends with: ${lastLine}`);
    }
    onProgress?.(`waiting until ${node.id} listens on ${address}`);
    await sleep(pollIntervalMs);
  }
}
