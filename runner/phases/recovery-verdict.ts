import type { Verdict } from '../../core/verdict/verdict.ts';
import type { RunContext } from '../run-context.ts';
import type { KeyReadResult } from './key-reads.ts';
import type { OutageReport } from './outages/report.ts';
import type { ResumeResult } from './resume.ts';
import type { Settling } from './settle.ts';

interface CheckResults {
  readonly resumed: ResumeResult;
  readonly reads: KeyReadResult;
  readonly restarted: boolean;
  readonly settling: Settling | undefined;
}

/**
 * Says whether every kind of operation and every node served again, and which keys were read. A
 * failure is only `unknown` here, and is judged as an outage.
 */
export function createRecoveryVerdict(context: RunContext, results: CheckResults): Verdict {
  const { resumed, reads, restarted, settling } = results;
  const { plan, system } = context.test;
  const seconds = Math.round(resumed.allowedMs / 1000);
  const namesNodes = !system.traits.asksAllNodes;
  // A shrunk plan may send too few operations to show that one kind cannot succeed.
  const failing = resumed.failing.filter(
    ({ isPersistent }) => isPersistent || plan.operations === undefined,
  );
  const { failingNodes } = resumed;
  const details = {
    succeeded: resumed.succeeded,
    failing: failing.map((each) => ({ ...each })),
    ...(failingNodes.length > 0 && { failingNodes: failingNodes.map((each) => ({ ...each })) }),
    keys: reads.keys,
    readOn: namesNodes ? reads.complete : [],
    partlyReadOn: namesNodes ? reads.partial : [],
    ...(plan.fullRestart === true ? { restarted } : {}),
    ...(settling && { settling: { ...settling } }),
  };
  const worst = failing.find(({ isPersistent }) => isPersistent) ?? failing[0];
  const after = restarted ? 'all nodes were restarted' : 'all faults were healed';
  const [stuck] = failingNodes;
  if (worst === undefined && stuck !== undefined) {
    const nodes = failingNodes.map(({ node }) => node).join(', ');
    return {
      checker: 'recovery',
      valid: 'unknown',
      summary: `${nodes} served clients earlier, but not within ${seconds} s after ${after} (${stuck.attempts} attempts on ${stuck.node}; the last: ${stuck.lastError})`,
      details,
    };
  }
  if (worst === undefined) {
    return {
      checker: 'recovery',
      valid: 'valid',
      summary: summarize(resumed, reads, namesNodes),
      details,
    };
  }
  const summary = `no ${worst.op} succeeded within ${seconds} s after ${after} (${worst.attempts} attempts; the last on ${worst.lastError})`;
  return { checker: 'recovery', valid: 'unknown', summary, details };
}

function summarize(
  { succeeded }: ResumeResult,
  { keys, complete, partial }: KeyReadResult,
  namesNodes: boolean,
): string {
  const operations = `${succeeded.join(', ') || 'no operation'} succeeded after the last fault`;
  if (keys === 0) return operations;
  const nodes = [...complete, ...partial.map((node) => `${node} (in part)`)].join(', ');
  const where = namesNodes ? `on ${nodes}` : 'on nodes that the client chose';
  return `${operations}; ${keys === 1 ? '1 key was' : `${keys} keys were`} read ${where}`;
}

/** Returns the outage that a recovery verdict reports, if it is not valid. */
export function describeOutage(
  { valid, summary }: Verdict,
  { failing, isWaitOver }: ResumeResult,
): OutageReport | undefined {
  if (valid === 'valid') return undefined;
  if (failing.length === 0) return { scope: 'node', summary, isWaitOver };
  const isPersistent = failing.some((each) => each.isPersistent);
  return { scope: 'cluster', summary, isPersistent, isWaitOver };
}
