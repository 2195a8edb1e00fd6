import { isFaultEvent } from '../../core/history/event.ts';
import { UsageError } from '../../core/failure.ts';
import { nodeIds } from '../../core/cluster/node-id.ts';
import type { Plan } from '../../core/run/run.ts';
import type { SavedRun } from '../shared/runs/open-run.ts';
import { getDefaultNodes } from '../../core/system/system.ts';
import { openSource } from '../../histories/check/history-source.ts';
import { ensureOrdered } from '../../histories/check/in-order.ts';
import { describeUnrecognized } from '../../histories/mapping/input-report.ts';
import { duration } from '../../reports/format.ts';
import { createSchedule } from '../../runner/schedule/schedule.ts';
import { readingOptions } from '../check/options.ts';
import { createSettings } from '../check/settings.ts';
import { openUncheckedHistory } from '../check/check-source.ts';
import { runOptions } from '../../plan/options.ts';
import { findSystem } from '../../plan/registry/find-system.ts';
import { createRunRequest } from '../run/run.ts';
import type { WorldChooser } from '../../plan/worlds/worlds.ts';
import { chooseNodeCount, removeUnsupportedFaults } from './convert-plan.ts';
import { matchNodes, readHistoryFaults } from './history-faults.ts';
import { assignWorkers, translateOperations } from './history-operations.ts';
import type { ReplayChoices } from './options.ts';
import type { ReplaySource } from './saved-source.ts';
import { applySchedule } from './schedule-file.ts';

/**
 * Plans a run that sends the operations of a history file and injects its faults. If the file names
 * its test, that gives the workload, the guarantee and the sizes of values.
 */
export async function openFile(
  path: string,
  options: ReplayChoices,
  chooser?: WorldChooser,
  copy?: SavedRun,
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
  const named = options.workload ?? copy?.test.plan.workload;
  const { workload, translate } = translateOperations(calls, system, named, notes);

  const contacted = [...new Set(calls.flatMap(({ node }) => node ?? []))];
  const recorded = readHistoryFaults(options.nemesis === 'none' ? [] : events, contacted, endNs);
  const names = [...new Set([...contacted, ...recorded.names])];
  const minNodes = recorded.hasPartition ? 1 : getDefaultNodes(system);
  const nodes = options.nodes ?? chooseNodeCount(system, Math.max(minNodes, names.length));
  const topology = { nodes, roles: system.traits.roles };
  const match = matchNodes(names, topology);
  const renamed = [...match]
    .filter(([name, id]) => name !== id)
    .map(([name, id]) => `${name} is ${id}`);
  if (renamed.length > 0) notes.push(`in the replay, ${renamed.join(', ')}`);
  const { faults: own, losses } = createSchedule(recorded.record(match, topology));

  const namesById = new Map([...match].map(([name, id]) => [id, name]));
  const operations = assignWorkers(
    calls,
    nodeIds(nodes).map((id) => namesById.get(id)),
    translate,
  );
  const runFlags = {
    ...pickOptions(runOptions, options),
    workload,
    nodes,
    concurrency: operations.reduce((count, { worker }) => Math.max(count, worker + 1), nodes),
    time: `${Math.floor(endNs / 1e6) + 1}ms`,
    ops: operations.length,
    nemesis: options.nemesis ?? 'none',
    nemesisFile: undefined,
  };
  const { plan: base, parts } = await createRunRequest(runFlags, chooser);
  const faults = [...base.faults, ...own].sort((a, b) => a.atMs - b.atMs);
  const nemesis = [...new Set([...base.nemesis, ...own.map(({ kind }) => kind)])];
  const plan = { ...keepRecordedTest(base, copy?.test.plan), rate: 0, operations, faults, nemesis };
  const repetition =
    options.nemesisFile === undefined
      ? removeUnsupportedFaults({ plan, losses }, system)
      : await applySchedule(plan, options.nemesisFile, parts);
  return { ...repetition, parts, notes, sent: operations.length };
}

function keepRecordedTest(plan: Plan, recorded: Plan | undefined): Plan {
  if (recorded?.workload !== plan.workload) return plan;
  const { valueSizes, checkerOptions } = recorded;
  return {
    ...plan,
    ...(valueSizes && { valueSizes: valueSizes.map(Number) }),
    ...(checkerOptions && { checkerOptions: { ...checkerOptions, ...plan.checkerOptions } }),
  };
}

async function readEvents(path: string, options: ReplayChoices, notes: string[]) {
  const settings = await createSettings(pickOptions(readingOptions, options));
  await using source = await openSource(path);
  const read = ensureOrdered(await openUncheckedHistory(source, settings)).events({
    keepsUnknownFaults: true,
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
