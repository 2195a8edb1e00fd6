// Injects the fault of one step while no request is in flight, or within one.
import type { CrashStep, ScriptedFault } from '../../core/api/script.ts';
import type { Node } from '../../core/cluster/cluster.ts';
import { describeFault } from '../../core/faults/fault-spans.ts';
import { type FaultEvent, isFaultEvent } from '../../core/history/event.ts';
import type { JsonObject } from '../../core/json.ts';
import { createFaultLoop } from '../../runner/faults/fault-loop.ts';
import { recoverWithRestarts } from '../../runner/faults/restarts.ts';
import { withStartOrder } from '../../runner/faults/start-order.ts';
import { getFaultLoopOptions } from '../../runner/phases/main-phase.ts';
import type { RunContext } from '../../runner/run-context.ts';

/** The nodes cannot serve any further step. */
export class ClusterFailure extends Error {}

/** A fault that finds no target in this time is skipped. */
const maxWaitMs = 10_000;

/** Injects and heals a fault, and waits for the nodes. Resolves with its summary, unless it was not injected. */
export async function injectFault(
  run: RunContext,
  fault: ScriptedFault,
  faultId: number,
): Promise<string | undefined> {
  const { test, recorder, earlyStop, start } = run;
  const firstIndex = recorder.countEvents();
  const late = new AbortController();
  const cancel = test.clock.after(fault.durationMs + maxWaitMs, () => late.abort());
  const unhealed = await createFaultLoop({
    ...getFaultLoopOptions(run),
    nemeses: new Map([...start.nemeses].map(([kind, each]) => [kind, withStartOrder(each, run)])),
    faults: [{ ...fault, atMs: 0 }],
    firstId: faultId,
    signal: AbortSignal.any([earlyStop.signal, late.signal]),
  })
    .run()
    .finally(cancel);
  if (unhealed !== null) throw new ClusterFailure(unhealed);
  await waitForNodes(run);
  const active = recorder
    .since(firstIndex)
    .filter(isFaultEvent)
    .find(({ phase }) => phase === 'active');
  return active && describeFault(active);
}

export async function waitForNodes(run: RunContext): Promise<void> {
  const problem = run.earlyStop.explainLostControl() ?? (await recoverWithRestarts(run));
  if (problem !== null) throw new ClusterFailure(problem);
}

export interface Crash {
  readonly node: Node;
  readonly at: CrashStep['at'];
  readonly fault: ScriptedFault;
  readonly faultId: number;
}

/**
 * Sends a write, and crashes its node at a storage call. Resolves with the summary of the crash, or with
 * undefined if the write has made fewer calls.
 */
export async function crashWithin(
  { cluster, recorder }: RunContext,
  { node, at, fault, faultId }: Crash,
  write: () => Promise<unknown>,
): Promise<string | undefined> {
  if (cluster.programs === undefined)
    throw new Error('expected a simulated program for a crash within a request; use --world sim');
  const { kind, variant } = fault;
  // The watch assigns it, which the compiler does not see.
  let summary = undefined as string | undefined;
  const record = (phase: FaultEvent['phase'], details: JsonObject = {}): void => {
    const value = { variant, targets: [node.id], summary, ...details };
    recorder.fault({ fault: kind, faultId, phase, value });
  };
  using watch = cluster.programs.watchStorage(node.id, {
    atCall: typeof at === 'number' ? at : Infinity,
    losesPower: variant === 'power',
    onCrash(text) {
      summary = text;
      record('begin');
      record('active', { seen: { effect: text } });
    },
  });
  if (at !== 'before') await write();
  if (typeof at !== 'number') watch.crash(`${at} a request`);
  if (summary === undefined) return undefined;
  record('heal');
  record('end', { seen: { struck: 1 } });
  return summary;
}
