import { findRespondingNode } from '../core/history/history.ts';
import type { Run } from '../core/run/run.ts';
import { shellQuote } from '../core/host/shell-quote.ts';
import { findCounterexample } from './evidence/witness.ts';
import { findFocus } from './messages/focus.ts';

/** A crash must still lie ahead. */
const leadNs = 1e6;

/** Returns the command that stops a simulated program just before its failure, or null for any other run. */
export function formatDebugCommand(run: Run): string | null {
  const counterexample = run.plan.hasOpaqueNodes === true ? findCounterexample(run) : null;
  if (counterexample === null) return null;
  const { witness, members, followed } = counterexample;
  const culprit = members.findLast(({ relevance }) => relevance === 'culprit')?.record;
  // The read that misses a write comes long after the mistake.
  const operation = (witness.anomaly === 'lost write' ? followed[0]?.write : undefined) ?? culprit;
  const focus = findFocus(run);
  const node = (operation && findRespondingNode(operation)) ?? focus.node ?? 'n1';
  const timeMs = Math.floor((operation?.invoke.timeNs ?? focus.atNs - leadNs) / 1e6);
  return `dtest replay ${shellQuote(run.path)} --debug ${shellQuote(`${node}@${timeMs / 1000}s`)}`;
}
