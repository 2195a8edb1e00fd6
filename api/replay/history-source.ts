import { isFaultEvent } from '../../core/event.ts';
import { UsageError } from '../../core/failure.ts';
import { nodeIds } from '../../core/node-id.ts';
import { getDefaultNodes } from '../../core/system.ts';
import { openSource } from '../../histories/check/history-source.ts';
import { ensureOrdered } from '../../histories/check/in-order.ts';
import { describeUnrecognized } from '../../histories/mapping/findings.ts';
import { duration } from '../../reports/format.ts';
import { readingOptions } from '../check/options.ts';
import { createSettings } from '../check/settings.ts';
import { openUncheckedHistory } from '../check/check-source.ts';
import { runOptions } from '../plan/options.ts';
import { findSystem } from '../registry/find-system.ts';
import { createRunRequest } from '../run/run.ts';
import { type Drop, chooseNodeCount, dropUnsupportedFaults } from './convert-plan.ts';
import { planFault, readFaults } from './history-faults.ts';
import { assignWorkers, translateOperations } from './history-operations.ts';
import type { ReplayChoices } from './options.ts';
import type { ReplaySource } from './saved-source.ts';

/** A slower system may take twice the time of the history, and this much more. */
const overtimeMs = 60_000;

/** Plans a run that sends the operations of a history file and injects its faults. */
export async function openFile(
  path: string,
  options: ReplayChoices,
  drop: Drop,
): Promise<ReplaySource> {
  if (options.system === undefined) {
    throw new UsageError(`expected --system with the history ${path}, such as --system raft`);
  }
  const system = await findSystem(options.system);
  const notes: string[] = [];
  const events = await readEvents(path, options, notes);
  const calls = events.flatMap((event) => (isFaultEvent(event) ? [] : event));
  const endNs = calls.findLast(({ phase }) => phase === 'invoke')?.timeNs;
  if (endNs === undefined) throw new UsageError(`expected operations in ${path}, found none`);
  const { workload, translate } = translateOperations(calls, system, options.workload);

  const recorded = options.nemesis === 'none' ? [] : readFaults(events, endNs);
  const contacted = calls.flatMap(({ node }) => node ?? []);
  const named = [...new Set([...contacted, ...recorded.flatMap(({ nodes }) => nodes)])];
  // A partition names every node.
  const minNodes = recorded.some(({ cut }) => cut.length > 0) ? 1 : getDefaultNodes(system);
  const nodes = options.nodes ?? chooseNodeCount(system, Math.max(minNodes, named.length));
  const names = matchNodes(named, nodeIds(nodes));
  const hasSameNodes = system.traits?.roles === undefined && named.length <= nodes;
  const own = recorded.flatMap((fault) => {
    if (fault.nodes.length > 0 && hasSameNodes) return planFault(fault, names);
    const what = `the fault "${fault.kind}" at ${duration(fault.atMs)}`;
    drop(`${what}, whose kind or targets in this cluster are unclear; --nemesis can supply it`);
    return [];
  });

  const operations = assignWorkers(calls, names, translate);
  const { plan: base, parts } = await createRunRequest({
    ...pickOptions(runOptions, options),
    workload,
    nodes,
    concurrency: operations.reduce((count, { worker }) => Math.max(count, worker + 1), nodes),
    time: `${Math.floor(endNs / 1e6) + 1}ms`,
    ops: operations.length,
    nemesis: options.nemesis ?? 'none',
  });
  const faults = [...base.faults, ...own].sort((a, b) => a.atMs - b.atMs);
  const nemesis = [...new Set([...base.nemesis, ...own.map(({ kind }) => kind)])];
  const timeMs = 2 * base.timeMs + overtimeMs;
  const plan = { ...base, rate: 0, timeMs, operations, faults, nemesis };
  return { parts, notes, plan: dropUnsupportedFaults(plan, system, drop) };
}

/** Returns the history's name for each node. Names other than IDs are assigned in their natural order. */
function matchNodes(named: readonly string[], ids: readonly string[]): readonly string[] {
  if (named.every((name) => ids.includes(name))) return ids;
  const sorted = named.toSorted((a, b) => a.localeCompare(b, 'en', { numeric: true }));
  return ids.map((id, at) => sorted[at] ?? id);
}

async function readEvents(path: string, options: ReplayChoices, notes: string[]) {
  const settings = await createSettings(pickOptions(readingOptions, options));
  await using source = await openSource(path);
  const read = ensureOrdered(await openUncheckedHistory(source, settings)).events({
    onNote: (note) => notes.push(note),
    onUnrecognized: (problem) => {
      throw new UsageError(`${path}: ${describeUnrecognized(problem)}; see dtest check`);
    },
  });
  const events = [...read];
  // Times that are less than a microsecond apart are only positions.
  if ((events.at(-1)?.timeNs ?? 0) >= 1000 * events.length) return events;
  const stepMs = Math.min(50, 60_000 / events.length);
  notes.push(`the history has no real times, so its events are ${duration(stepMs)} apart`);
  return events.map((event, at) => ({ ...event, timeNs: Math.round(at * stepMs * 1e6) }));
}

function pickOptions(table: object, options: ReplayChoices): object {
  return Object.fromEntries(Object.entries(options).filter(([name]) => name in table));
}
