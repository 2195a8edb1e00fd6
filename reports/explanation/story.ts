import type { Operation } from '../../core/history.ts';
import { sameData } from '../../core/same-data.ts';
import { formatBriefly } from '../../core/state-summary.ts';
import { describeInterval, describeTiming } from '../evidence/describe.ts';
import { plural } from '../format.ts';
import { shorten } from '../markup/visible.ts';
import { type FollowedWrite, type Provenance, listWrites } from './provenance.ts';
import type { RunTrace, Entry } from './run-trace.ts';
import { formatInvocation, formatCompletion, describeEntry } from './describe-entry.ts';
import { formatSeconds } from './explanation.ts';
import { type Violation, getOperationEndNs } from './violation.ts';

interface Sentence {
  readonly timeNs: number;
  readonly text: string;
}

/** The story mentions this many leader changes, and as many crashes. */
const maxOfOneKind = 3;
const maxFaults = 6;

/**
 * Describes a counterexample's faults and operations, with the leader changes and crashes among
 * them, in chronological order, and then the violation. It reports what was recorded and does not
 * guess a cause. `rule` describes the invariant that was violated, if any.
 */
export function buildStory(
  trace: RunTrace,
  violation: Violation & Provenance,
  rule?: string,
): readonly string[] {
  const sentences = [
    ...describeFaults(violation),
    ...[describeLeaderChanges, describeCrashes].flatMap((find) =>
      selectNearest(find(trace), violation),
    ),
    ...violation.operations.map((each) => describeOperation(trace, each, violation)),
    ...violation.sources.map((each) => describeSource(trace, each, violation)),
  ].sort((one, other) => one.timeNs - other.timeNs);
  return [
    ...sentences.map(({ text }) => text),
    ...violation.operations
      .flatMap((each) => describeReplication(trace, each, violation))
      .slice(-2),
    ...violation.followed.flatMap((write) => describeWriteChanges(trace, write)),
    ...describeViolation(trace, violation, rule),
  ].map((text) => `${shorten(text, 900).replace(/\.$/u, '')}.`);
}

function when(timeNs: number): string {
  return timeNs < 0 ? 'Before the clients started' : `At ${formatSeconds(timeNs)}`;
}

/** If there are many, prefers the faults that overlapped an operation, and then the earliest. */
function describeFaults({ witness }: Violation): Sentence[] {
  const rank = { during: 0, between: 1, before: 2 };
  return witness.faults
    .toSorted((one, other) => rank[one.timing] - rank[other.timing])
    .slice(0, maxFaults)
    .map((fault) => {
      const { beginNs, summary, timing } = fault;
      const note = timing === 'during' ? `, ${describeTiming(fault, witness)}` : '';
      return { timeNs: beginNs, text: `From ${describeInterval(fault)}: ${summary}${note}` };
    });
}

/** The first events after the counterexample began; for a counterexample without operations, the last events. */
function selectNearest(all: readonly Sentence[], { fromNs }: Violation): readonly Sentence[] {
  if (fromNs === -Infinity) return all.slice(-maxOfOneKind);
  return all.filter(({ timeNs }) => timeNs >= fromNs).slice(0, maxOfOneKind);
}

function listNodeSteps({ entries }: RunTrace): Extract<Entry, { kind: 'turn' }>[] {
  return entries.filter((each) => each.kind === 'turn');
}

function describeLeaderChanges(trace: RunTrace): Sentence[] {
  const verb = trace.completeFromNs === Infinity ? 'was seen as' : 'became';
  return listNodeSteps(trace)
    .filter(({ isNewRole, role }) => isNewRole && role.startsWith('leader'))
    .map(({ timeNs, node, role }) => ({ timeNs, text: `${when(timeNs)} ${node} ${verb} ${role}` }));
}

/** State that is rebuilt from the log after a restart is not lost. */
const rebuilt = /^(?:role|committed|chosen|votes counted|session|shard|outcomes|#\d+ =)/u;

function describeCrashes({ entries }: RunTrace): Sentence[] {
  return entries.flatMap((entry, at) => {
    if (entry.kind !== 'ended') return [];
    const { timeNs, node, text } = entry;
    const next = entries
      .slice(at + 1)
      .find((each) => (each.kind === 'turn' || each.kind === 'ended') && each.node === node);
    const stopped = `${when(timeNs)} ${node} stopped: ${text}`;
    if (next?.kind !== 'turn') return { timeNs, text: stopped };
    const changes = next.changes.filter(
      (each) => !rebuilt.test(each) && !/^key (?!.*stamp)/u.test(each),
    );
    const how =
      changes.length === 0 ? '' : ` with a different state (${changes.slice(0, 4).join('; ')})`;
    return { timeNs, text: `${stopped}. It restarted${how} at ${formatSeconds(next.timeNs)}` };
  });
}

function describeOperation(
  trace: RunTrace,
  operation: Operation,
  { atNs, blamed }: Violation,
): Sentence {
  const { invoke, complete } = operation;
  const { timeNs, node = 'the cluster', process } = invoke;
  const endNs = getOperationEndNs(operation);
  const turns = listNodeSteps(trace).filter((each) => each.node === node && each.timeNs <= endNs);
  // The trace ends at the violation, so it does not contain later roles and messages.
  const role = timeNs > atNs ? undefined : turns.findLast((each) => each.timeNs <= timeNs)?.role;
  const target = role === undefined || role === 'serving' ? node : `${node} (${role})`;
  const sent = `${when(timeNs)} client ${process} sent ${formatInvocation(invoke)} to ${target}`;
  if (complete === undefined) return { timeNs, text: `${sent}, and received no response` };
  const answeredBy = complete.raw?.answeredBy;
  const from = answeredBy === undefined || answeredBy === node ? '' : ` from ${answeredBy}`;
  const isAlone =
    endNs <= atNs &&
    timeNs >= trace.completeFromNs &&
    complete.phase === 'ok' &&
    (blamed.includes(operation) || listWrites(invoke).length > 0) &&
    !turns.some((each) => each.timeNs >= timeNs && each.got.length > 0);
  const alone = isAlone ? `; ${node} received no message from another node in that time` : '';
  return {
    timeNs,
    text: `${sent}; the result${from} at ${formatSeconds(endNs)}: ${formatCompletion(complete)}${alone}`,
  };
}

/** Marks an operation that the report's tables and timeline do not show. */
function describeSource(trace: RunTrace, operation: Operation, violation: Violation): Sentence {
  const { timeNs, text } = describeOperation(trace, operation, violation);
  return { timeNs, text: `Outside the witness: ${text}` };
}

/** The nodes that received an acknowledged write. Reported only if some message is known to have carried it. */
function describeReplication(
  trace: RunTrace,
  { invoke, complete }: Operation,
  { atNs }: Violation,
): string[] {
  if (complete?.phase !== 'ok' || complete.timeNs > atNs || invoke.timeNs < trace.completeFromNs)
    return [];
  // The parts of a transaction may have reached different nodes.
  if (listWrites(invoke).length > 1) return [];
  const { index, node } = invoke;
  if (!trace.entries.some((each) => each.kind === 'sent' && each.message.carries.includes(index)))
    return [];
  const turns = listNodeSteps(trace).filter(({ timeNs }) => timeNs >= invoke.timeNs);
  const arrivals = turns.filter(({ got }) => got.some(({ carries }) => carries.includes(index)));
  // A snapshot may contain the write in a form that cannot be inspected here.
  const perhaps = turns.filter(({ got }) => got.some(({ kind }) => kind.includes('snapshot')));
  const others = [...trace.held.keys()].filter((each) => each !== node);
  const early = others.filter((each) =>
    arrivals.some((turn) => turn.node === each && turn.timeNs <= complete.timeNs),
  );
  const never = others.filter(
    (each) => ![...arrivals, ...perhaps].some((turn) => turn.node === each),
  );
  const rest =
    never.length === 0 ? '' : `; it did not reach ${formatNodes(never)} before the violation`;
  return [
    `When ${formatInvocation(invoke)} was acknowledged, it had reached ${formatNodes(early)}${rest}`,
  ];
}

/** Where a write was prepared, applied, aborted or overwritten, each with the time of the first node. */
function describeWriteChanges({ writeChanges = [] }: RunTrace, write: FollowedWrite): string[] {
  const own = writeChanges.filter((each) => each.write === write);
  const clauses = [...Map.groupBy(own, ({ change }) => change)].flatMap(([change, steps]) => {
    const [first] = steps;
    if (first === undefined) return [];
    const same = steps.filter(({ by }) => sameData(by, first.by));
    const nodes = formatNodes([...new Set(same.map(({ node }) => node))]);
    const by = first.by === undefined ? '' : ` by ${formatBriefly(first.by)}`;
    return `${change}${by} on ${nodes} (first at ${formatSeconds(first.timeNs)})`;
  });
  if (clauses.length === 0) return [];
  const what = `${write.isElement ? 'Element' : 'Value'} ${formatBriefly(write.value)} of key ${write.key}`;
  return [`${what} was ${clauses.join('; ')}`];
}

function formatNodes(nodes: readonly string[]): string {
  if (nodes.length === 0) return 'no other node';
  return nodes.length > 6 ? plural(nodes.length, 'node') : nodes.join(', ');
}

function describeViolation(
  { entries }: RunTrace,
  violation: Violation,
  rule: string | undefined,
): string[] {
  const { brokenInvariant, witness } = violation;
  const isNamed = witness.summary.includes(witness.anomaly) || brokenInvariant !== undefined;
  const lines = [`Violation${isNamed ? '' : ` (${witness.anomaly})`}: ${witness.summary}`];
  const last = entries.findLast(({ kind }) => kind !== 'sent');
  if (last?.kind === 'turn' && last.node === brokenInvariant?.node && describeEntry(last) !== '') {
    lines.unshift(
      `The last step, of ${last.node} at ${formatSeconds(last.timeNs)}: ${describeEntry(last)}`,
    );
  }
  if (brokenInvariant !== undefined && rule !== undefined)
    lines.push(`The invariant "${brokenInvariant.invariant}" states: ${rule}`);
  return lines;
}
