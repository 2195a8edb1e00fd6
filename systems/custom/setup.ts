import type { Clock } from '../../core/time/clock.ts';
import type { Node } from '../../core/cluster/cluster.ts';
import { ExitedAtStart, assertRunning } from '../../core/cluster/incarnation.ts';
import type { SetupOptions } from '../../core/system/system.ts';
import { createDeadline } from './deadline.ts';
import type { SystemDefinition } from './definition.ts';
import { isNotLeaderText } from './clients/failure-signals.ts';
import { runHook } from './guarded.ts';
import { isDefiniteFailure } from '../../core/history/definite-failure.ts';
import { formatError } from './outcomes.ts';
import type { SetupTarget } from './peer.ts';
import { probeNode } from './reachable.ts';
import { excerpt } from './raw-exchange.ts';
import { runShellCommand } from './shell-command.ts';
import { trackRequest } from './simulated/hooks.ts';

const deadlineMs = 180_000;
const pollIntervalMs = 100;
const listenGraceMs = 10_000;
const readyGraceMs = 5000;
const commandDeadlineMs = 20_000;
const retryDeadlineMs = 60_000;
const retryIntervalMs = 500;

interface SetupContext extends SetupOptions {
  readonly clock: Clock;
  /** The working directory of commands. */
  readonly directory: string;
  readonly createTarget: (node: Node, signal: AbortSignal) => SetupTarget;
  /** Advances a node's `afterStart`, which may depend on `setup`, or the reverse. */
  readonly pollStartHook: (node: Node) => unknown;
  /** Rejects until the node's `afterStart` has succeeded and its `ready` passes. */
  readonly assertReady: (node: Node) => Promise<void>;
}

type SetupFunction = Exclude<SystemDefinition['setup'], readonly string[] | undefined>;

/**
 * Runs the definition's `setup` once the nodes can serve it, until it succeeds. Rejects at its
 * deadline, if a node exits, and as soon as the signal aborts.
 */
export async function runSetup(
  {
    name,
    setup,
    roles,
    startTimeoutMs = deadlineMs,
  }: Pick<SystemDefinition<unknown>, 'name' | 'setup' | 'roles' | 'startTimeoutMs'>,
  nodes: readonly Node[],
  context: SetupContext,
): Promise<void> {
  if (setup === undefined) return;
  const { clock, signal: interruption, onProgress, pollStartHook } = context;
  using deadline = createDeadline(clock, startTimeoutMs);
  const signal = AbortSignal.any([deadline.signal, ...(interruption ? [interruption] : [])]);
  using _polling = poll(clock, () => nodes.forEach(pollStartHook));
  const listeners = nodes.filter(
    (node) => roles?.[context.createTarget(node, signal).role ?? '']?.listens !== false,
  );
  try {
    if (typeof setup === 'function') {
      await waitUntilListening(listeners, signal, context);
    } else {
      // A command may be what makes a node listen, and is repeated if it comes too early.
      using grace = createDeadline(clock, listenGraceMs);
      await waitUntilListening(listeners, AbortSignal.any([signal, grace.signal]), context).catch(
        (error: unknown) => {
          if (!grace.signal.aborted) throw error;
        },
      );
    }
    await waitBrieflyUntilReady(nodes, signal, context);
    onProgress?.('running `setup`');
    if (typeof setup === 'function') await callUntilSuccess(setup, nodes, signal, context);
    else for (const line of setup) await runUntilSuccess(line, nodes[0], signal, context);
  } catch (error) {
    if (error instanceof ExitedAtStart) throw error;
    throw new Error(`expected the setup of ${name} to succeed, but: ${formatError(error)}`, {
      cause: error,
    });
  }
}

function poll(clock: Clock, act: () => void): Disposable {
  const repeat = (): void => {
    cancel = clock.after(pollIntervalMs, repeat);
    act();
  };
  let cancel = clock.after(pollIntervalMs, repeat);
  return { [Symbol.dispose]: () => cancel() };
}

/** The wait is short, because `setup` may be what makes the nodes ready. */
async function waitBrieflyUntilReady(
  nodes: readonly Node[],
  signal: AbortSignal,
  { assertReady, onProgress, clock }: SetupContext,
): Promise<void> {
  const endMs = clock.nowNs() / 1e6 + readyGraceMs;
  for (const node of nodes) {
    while (clock.nowNs() / 1e6 < endMs) {
      const problem = await assertReady(node).then(() => null, formatError);
      if (problem === null) break;
      onProgress?.(`waiting until ${node.id} is ready for \`setup\`: ${problem}`);
      await clock.sleep(pollIntervalMs);
      signal.throwIfAborted();
    }
  }
}

/** Reports the first error too, because a later one may only result from repeating a step. */
async function callUntilSuccess(
  setup: SetupFunction,
  nodes: readonly Node[],
  signal: AbortSignal,
  { createTarget, onProgress, clock, settings = {} }: SetupContext,
): Promise<void> {
  const endMs = clock.nowNs() / 1e6 + retryDeadlineMs;
  const targets = nodes.map((node) => createTarget(node, signal));
  const sleep = async (delayMs: number): Promise<void> => {
    await trackRequest(clock.sleep(delayMs, signal));
    signal.throwIfAborted();
  };
  let first: string | undefined;
  for (let attempts = 1; ; attempts++) {
    try {
      await runHook('setup', nodes[0], signal, () => setup(targets, { settings, sleep }));
      return;
    } catch (error) {
      const last = formatError(error);
      first ??= last;
      const problem = last === first ? last : `${last} (the first attempt: ${first})`;
      // The error of a simulated process has only the name of its class.
      const isMistake = error instanceof Error && error.name === 'ReferenceError';
      if (signal.aborted || isDefiniteFailure(error) || isMistake)
        throw new Error(problem, { cause: error });
      for (const node of nodes) await assertRunning(node);
      if (clock.nowNs() / 1e6 > endMs) {
        const tried = `${attempts} attempts in ${retryDeadlineMs / 1000} s failed`;
        throw new Error(`${tried}: ${problem}`, { cause: error });
      }
      onProgress?.(`repeating \`setup\`: ${problem}`);
    }
    await clock.sleep(retryIntervalMs);
    signal.throwIfAborted();
  }
}

/** A node that listens may not lead yet, and `curl` exits with 0 after a refusal. */
async function runUntilSuccess(
  line: string,
  node: Node | undefined,
  signal: AbortSignal,
  { clock, directory }: SetupContext,
): Promise<void> {
  using deadline = createDeadline(clock, commandDeadlineMs);
  const either = AbortSignal.any([signal, deadline.signal]);
  let problem = `did not exit within ${commandDeadlineMs / 1000} s`;
  while (!either.aborted) {
    const { code, stdout, stderr } = await runShellCommand(line, directory, either, node);
    if (code === 0 && !isNotLeaderText(stdout + stderr)) return;
    if (code !== null) problem = `exited with code ${code}, and printed: ${stdout}${stderr}`;
    await clock.sleep(retryIntervalMs);
  }
  throw new Error(excerpt(`"${line}" ${problem}`, 600));
}

async function waitUntilListening(
  nodes: readonly Node[],
  signal: AbortSignal,
  { createTarget, onProgress, clock }: SetupContext,
): Promise<void> {
  for (const node of nodes) {
    const target = createTarget(node, signal);
    for (;;) {
      const problem = await probeNode(node, target, signal);
      if (problem === null) break;
      if (signal.aborted)
        throw new Error(`${node.id} did not listen on ${target.address}: ${problem}`);
      await assertRunning(node);
      onProgress?.(`waiting until ${node.id} listens on ${target.address}`);
      await clock.sleep(pollIntervalMs);
    }
  }
}
