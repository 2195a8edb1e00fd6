import type {
  BenchCell,
  BenchRound,
  ClientRegion,
  FaultCost,
  OperationCosts,
  RoundNetwork,
} from '../../../core/run/bench.ts';
import type { FaultEvent } from '../../../core/history/event.ts';
import type { Fault } from '../../../core/faults/nemesis.ts';
import { summarizeHealth } from '../load/metrics/generator-health.ts';
import { encodeLatencies, measurePeriod } from '../load/metrics/measurement.ts';
import { listSuccessTimes, buildWindows } from '../load/metrics/windows.ts';
import type { LoadOutput } from '../load/generator.ts';
import type { System } from '../../../core/system/system.ts';
import {
  type RoundVerdict,
  type WeakerGuarantee,
  checkColumns,
} from '../load/check/check-columns.ts';
import { type InjectedFault, measureFaultCost } from '../analysis/fault-cost.ts';
import { detectWarmUpMs } from '../analysis/warm-up.ts';
import { createNodeNamer } from '../../../reports/node-names.ts';
import { decideRound } from './conditions.ts';
import type { CpuUsage } from './server-cpu.ts';
import type { NodeFacts } from '../../../runner/cluster-watch.ts';

/** The raw record of a round. Times are nanoseconds on the round's clock. */
export interface RoundRecord {
  readonly generated: LoadOutput;
  readonly costs: OperationCosts | null;
  readonly cpuUsage: CpuUsage | null;
  readonly network?: Omit<RoundNetwork, 'clientRegions'> | undefined;
  readonly events: readonly FaultEvent[];
  readonly findings: NodeFacts;
  /** Start of the load. */
  readonly fromNs: number;
  readonly roundMs: number;
}

export interface AnalyzeRoundOptions extends RoundRecord {
  readonly system: System;
  readonly cell: BenchCell;
  readonly round: number;
  readonly startedAt: string;
  readonly timeoutMs: number;
  /** Whether the journal was on. */
  readonly isChecked: boolean;
  readonly weakerGuarantee: WeakerGuarantee | undefined;
  readonly hasIntegerValues: boolean;
  readonly signal: AbortSignal;
}

const windowMs = 100;

/** Computes the metrics and the verdict of a recorded round. */
export async function analyzeRound(options: AnalyzeRoundOptions): Promise<BenchRound> {
  const { generated, fromNs, roundMs, cell, costs, network, timeoutMs } = options;
  const { columns, threads } = generated;
  const count = Math.floor(roundMs / windowMs);
  const windows = buildWindows(columns, { fromNs, windowMs, count, timeoutMs });
  const injected = listInjectedFaults(options);
  const untilMs = injected[0]?.beginMs ?? roundMs;
  const warmUpMs = detectWarmUpMs(windows, { windowMs, untilMs });
  const measuredMs = count * windowMs - warmUpMs;
  const measuredFromNs = fromNs + warmUpMs * 1e6;
  const measuredUntilNs = measuredFromNs + measuredMs * 1e6;
  const measured = measurePeriod(columns, measuredFromNs, measuredUntilNs, { timeoutMs });
  const clientRegions = measureRegions(options, measuredFromNs, measuredUntilNs);
  const faults = injected.map((each): FaultCost => {
    const successesMs = listSuccessTimes(columns, fromNs, each.beginMs);
    return measureFaultCost(each, { windows, windowMs, warmUpMs, successesMs, roundMs });
  });
  const { cpuMs = 0, busiestNodeMs = 0 } = options.cpuUsage ?? {};
  return {
    cell: cell.id,
    round: options.round,
    startedAt: options.startedAt,
    warmUpMs,
    measuredMs,
    counts: measured.counts,
    reasons: measured.reasons,
    unissued: threads.reduce((sum, { unissued }) => sum + unissued, 0),
    ...encodeLatencies(measured),
    windows,
    windowMs,
    generator: summarizeHealth(threads, {
      operations: columns.count - cell.keys.count,
      p50Ms: measured.all.percentileMs(50),
      isOpen: cell.load.kind === 'open',
    }),
    costs,
    ...(cpuMs > 0 && { busiestNodeCpuShare: busiestNodeMs / cpuMs }),
    serverCpuPerOperationUs: computeCpuPerOperationUs(options),
    ...(options.hasIntegerValues && { hasIntegerValues: true }),
    ...(network && { network: { ...network, clientRegions } }),
    faults,
    verdict: decideRound({
      ...measured,
      ...options.findings,
      missedFault: injected.length === 0 ? cell.fault : null,
      shares: cell.mix.shares,
      history: await checkHistory(options),
    }),
  };
}

function computeCpuPerOperationUs({ cpuUsage, generated }: RoundRecord): number | null {
  if (cpuUsage === null) return null;
  const { fromNs, untilNs, cpuMs } = cpuUsage;
  const lengthMs = (untilNs - fromNs) / 1e6;
  const successes = listSuccessTimes(generated.columns, fromNs, 0).filter((ms) => ms <= lengthMs);
  return successes.length === 0 ? null : Math.round((1e6 * cpuMs) / successes.length) / 1000;
}

function measureRegions(
  { generated, timeoutMs }: AnalyzeRoundOptions,
  fromNs: number,
  untilNs: number,
): ClientRegion[] {
  const { columns, threads } = generated;
  // A process number is `slot * threads + thread`, and grows by `slots * threads` after an `info`.
  const getRegion = (process: number): string | undefined => {
    const regions = threads[process % threads.length]?.regions ?? [];
    return regions[Math.floor(process / threads.length) % regions.length];
  };
  return [...new Set(threads.flatMap(({ regions = [] }) => regions))].flatMap((region) => {
    const includesProcess = (process: number): boolean => getRegion(process) === region;
    const measured = measurePeriod(columns, fromNs, untilNs, { timeoutMs, includesProcess });
    const { counts } = measured;
    const hasClients = counts.ok + counts.fail + counts.info > 0;
    return hasClients ? { region, counts, ...encodeLatencies(measured) } : [];
  });
}

async function checkHistory({
  weakerGuarantee,
  isChecked,
  generated,
  signal,
}: AnalyzeRoundOptions): Promise<RoundVerdict> {
  if (!isChecked) return { valid: 'unknown', reason: 'not checked: --journal off' };
  return await checkColumns(generated.columns, signal, weakerGuarantee);
}

/** Lists the injected faults with their start and end times. */
function listInjectedFaults({
  events,
  fromNs,
  roundMs,
  system,
  cell,
}: AnalyzeRoundOptions): InjectedFault[] {
  const nameNodes = createNodeNamer({ nodes: cell.nodes, roles: system.traits.roles });
  const atMs = ({ timeNs }: FaultEvent): number => Math.round((timeNs - fromNs) / 1e6);
  return events.flatMap((event): InjectedFault[] => {
    if (event.phase === 'failed') {
      const { why = '' } = event.value as { readonly why?: string };
      throw new Error(`the fault "${event.fault}" could not be injected: ${nameNodes(why)}`);
    }
    if (event.phase !== 'begin') return [];
    const { summary, targets, variant } = event.value as unknown as Fault;
    const end = events.find((each) => each.faultId === event.faultId && each.phase === 'end');
    return [
      {
        kind: `${event.fault}:${variant}`,
        summary: nameNodes(summary),
        targets,
        beginMs: atMs(event),
        endMs: end === undefined ? roundMs : atMs(end),
      },
    ];
  });
}
