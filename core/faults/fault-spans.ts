// Decodes the fault events of a history. The runner, the checkers, the story and the charts all derive
// what they need from the result, so that they cannot disagree about a fault.
import type { Link } from '../cluster/cluster.ts';
import type { NodeId } from '../cluster/node-id.ts';
import type { Tally } from '../cluster/real-node.ts';
import type { FaultEvent } from '../history/event.ts';
import type { History } from '../history/history.ts';
import { listFaultEvents } from '../history/read-history.ts';
import { type Json, isObject } from '../json.ts';
import type { AmbushStep } from './ambush.ts';

/** One fault, assembled from its events. Of a repeated phase, the first event counts. */
export interface FaultSpan {
  readonly faultId: number;
  /** The kind of fault, such as `partition`. */
  readonly name: string;
  /**
   * - `injected`: nothing says that its injection failed.
   * - `failed`: its injection began and failed, and may still have had an effect.
   * - `skipped`: its injection never began.
   */
  readonly status: 'injected' | 'failed' | 'skipped';
  /** Why it failed or was skipped. */
  readonly error: string | undefined;
  readonly variant: string | undefined;
  /** The nodes that it made unavailable; empty if the history does not name them. */
  readonly targets: readonly NodeId[];
  /** The links that it cut. */
  readonly cut: readonly Link[] | undefined;
  /** Whether it is a stop of one node that belongs to the recovery check, and not to the plan. */
  readonly isCheck: boolean;
  /** The start of the injection, or else the fault's first event. */
  readonly begin: FaultEvent;
  /** Absent if the fault was never verified to be active. */
  readonly active: FaultEvent | undefined;
  /** The start of healing, or else `end`. */
  readonly heal: FaultEvent | undefined;
  /** The verified end, or the failure. Absent if the history ends first. */
  readonly end: FaultEvent | undefined;
  /** What the nemesis reported after the injection, and after healing. */
  readonly reports: Readonly<Record<'active' | 'end', FaultReport>>;
}

/** What a nemesis has reported with an event, as far as dtest reads it. */
export interface FaultReport {
  /** The counters of the fault itself. */
  readonly tally?: Tally | undefined;
  /** The effect that a custom fault claims. */
  readonly effect?: Json | undefined;
  /** Whether a disk fault found data on the volume of any of its targets. */
  readonly hasData?: boolean | undefined;
  /** For a partition that waited for a failover: the node that took over, if any did. */
  readonly failover?: { readonly to: NodeId | null; readonly afterMs: number } | undefined;
  /** How often an ambush in the simulator met the event that it waited for. */
  readonly struck?: number | undefined;
  readonly steps?: readonly AmbushStep[] | undefined;
  /** The number of bits that the simulator flipped. */
  readonly flipped?: number | undefined;
  /** What the hooks of a custom fault did. */
  readonly actions?: readonly { readonly action: string }[] | undefined;
  /** The nodes that healing has started. */
  readonly running?: readonly NodeId[] | undefined;
  readonly failedAttempts?: FailedAttempts | undefined;
}

/** The calls of an operator's hook that threw before one succeeded. */
export interface FailedAttempts {
  readonly count: number;
  readonly firstError: string;
}

/** Lists all faults, in the order of their first events. */
export function decodeFaults(events: Iterable<FaultEvent>): FaultSpan[] {
  return [...Map.groupBy(events, ({ faultId }) => faultId).values()].map(decodeFault);
}

/** Lists all faults of a history, without holding its operations in memory. */
export function listFaultSpans(history: History): FaultSpan[] {
  return decodeFaults(listFaultEvents(history));
}

/** Lists the faults without those that could not be injected. */
export function collectFaultSpans(events: readonly FaultEvent[]): FaultSpan[] {
  return decodeFaults(events).filter(({ status }) => status === 'injected');
}

function decodeFault(events: readonly FaultEvent[]): FaultSpan {
  const [first] = events as readonly [FaultEvent];
  const find = (wanted: FaultEvent['phase']): FaultEvent | undefined =>
    events.find(({ phase }) => phase === wanted);
  const active = find('active');
  const failed = find('failed');
  const begun = find('begin') ?? active;
  const begin = begun ?? first;
  const end = find('end') ?? failed;
  const hasFailed = failed !== undefined && active === undefined;
  return {
    faultId: begin.faultId,
    name: begin.fault,
    status: begun === undefined ? 'skipped' : hasFailed ? 'failed' : 'injected',
    error: readText(failed, 'why'),
    variant: readText(begin, 'variant'),
    targets: listFaultTargets(begin),
    cut: readCut(begin),
    isCheck: readFaultField(begin, 'isCheck') === true,
    begin,
    active,
    heal: find('heal') ?? end,
    end,
    reports: { active: readReport(active), end: readReport(end) },
  };
}

function readText(event: FaultEvent | undefined, name: string): string | undefined {
  const text = event && readFaultField(event, name);
  return typeof text === 'string' ? text : undefined;
}

function readCut(begin: FaultEvent): Link[] | undefined {
  const data = readFaultField(begin, 'data');
  if (!isObject(data) || !Array.isArray(data.cut)) return undefined;
  return (data.cut as readonly (Partial<Link> | null)[]).filter(
    (link): link is Link => typeof link?.from === 'string' && typeof link.to === 'string',
  );
}

/** A history may come from anywhere, so the lists that a story walks through are checked. */
function readReport(event: FaultEvent | undefined): FaultReport {
  const seen = event && readFaultField(event, 'seen');
  if (!isObject(seen)) return {};
  const { steps, running, effect } = seen;
  const attempts = isObject(effect) ? effect.failedAttempts : undefined;
  return {
    ...(seen as FaultReport),
    steps: Array.isArray(steps) ? (steps as readonly unknown[]).filter(isAmbushStep) : undefined,
    running: Array.isArray(running) ? running.map(String) : undefined,
    failedAttempts: isFailedAttempts(attempts) ? attempts : undefined,
  };
}

function isFailedAttempts(value: unknown): value is FailedAttempts {
  return isObject(value) && typeof value.count === 'number' && typeof value.firstError === 'string';
}

function isAmbushStep(value: unknown): value is AmbushStep {
  return isObject(value) && typeof value.afterMs === 'number' && typeof value.step === 'string';
}

/** Whether the fault may have been active at any time between two event indexes. */
export function overlapsSpan({ begin, end }: FaultSpan, from: number, to: number): boolean {
  return begin.index <= to && (end?.index ?? Infinity) >= from;
}

/** Whether the fault may have been active at any time of a period. */
export function isActiveWithin({ begin, end }: FaultSpan, fromNs: number, toNs: number): boolean {
  return begin.timeNs <= toNs && (end?.timeNs ?? Infinity) >= fromNs;
}

/** A field of the fault's description; undefined if the history does not have it. */
export function readFaultField({ value }: FaultEvent, name: string): Json | undefined {
  return isObject(value) ? value[name] : undefined;
}

/** The fault in words, such as `n3 (leader) killed`. */
export function describeFault(event: FaultEvent): string {
  return readText(event, 'summary') ?? event.fault;
}

/** The nodes that an event names as the targets of its fault. */
export function listFaultTargets(event: FaultEvent): NodeId[] {
  const targets = readFaultField(event, 'targets');
  return Array.isArray(targets) ? targets.filter((each) => typeof each === 'string') : [];
}
