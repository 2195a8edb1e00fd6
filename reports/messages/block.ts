import { labelInvariant } from '../../core/display-labels.ts';
import type { Run } from '../../core/run.ts';
import type { FaultBand } from '../charts/fault-bands.ts';
import { getChartData } from '../charts/chart-data.ts';
import { count, plural } from '../format.ts';
import { shorten } from '../markup/visible.ts';
import {
  type RegionOperation,
  type EvidenceRegion,
  findSavedRegion,
  findEvidenceRegions,
} from '../operations/evidence-regions.ts';
import { hasMessages } from '../records.ts';
import type { MessageWindow, NodeNote } from './message-record.ts';

/**
 * The messages around one violation, as embedded in the page. Lanes are indexes and times are
 * seconds.
 */
export interface MessageBlock {
  readonly name: string;
  readonly fromS: number;
  readonly toS: number;
  /** Nodes first, then the clients of the operations. */
  readonly lanes: readonly string[];
  readonly kinds: readonly string[];
  readonly messages: readonly MessageItem[];
  readonly notes: readonly { readonly lane: number; readonly atS: number; readonly text: string }[];
  readonly operations: readonly OperationItem[];
  readonly faults: readonly FaultBand[];
  /** The time range to show first. */
  readonly focusS: readonly [fromS: number, toS: number];
  readonly shown: string;
}

export interface MessageItem {
  readonly from: number;
  readonly to: number;
  readonly sentS: number;
  readonly arrivedS: number | null;
  readonly kind: number;
  readonly text: string;
}

export interface OperationItem {
  readonly lane: number;
  readonly callS: number;
  readonly endS: number | null;
  readonly look: 'ok' | 'info' | 'fail' | 'bad';
  readonly text: string;
  readonly describe: string;
}

const maxClients = 24;

/** Builds the report's message diagram data for each violation whose messages were recorded. */
export function messageBlocks(run: Run): MessageBlock[] {
  if (!hasMessages(run)) return [];
  const { bands } = getChartData(run);
  const regions = findEvidenceRegions(run);
  return run.messages.windows.flatMap((window) => {
    const region = findSavedRegion(regions, window.name);
    return region === undefined ? [] : [buildBlock(window, region, bands)];
  });
}

function buildBlock(
  window: MessageWindow,
  region: EvidenceRegion,
  bands: readonly FaultBand[],
): MessageBlock {
  const { fromNs, toNs, nodes, messages, notes, omitted } = window;
  const clients = [...new Set(region.operations.map(({ process }) => process))]
    .sort((a, b) => a - b)
    .slice(0, maxClients);
  const laneOfNode = new Map(nodes.map((node, lane) => [node, lane]));
  const laneOfClient = new Map(clients.map((process, at) => [process, nodes.length + at]));
  const kinds = [...new Set(messages.map(({ kind }) => kind))].sort();
  const kindOf = new Map(kinds.map((kind, at) => [kind, at]));
  const laneOf = (node: string): number => laneOfNode.get(node) ?? 0;
  return {
    name: shorten(region.name, 80),
    fromS: fromNs / 1e9,
    toS: toNs / 1e9,
    lanes: [
      ...nodes.map((node) => shorten(node, 16)),
      ...clients.map((process) => clientName(process, region)),
    ],
    kinds: kinds.map((kind) => shorten(kind, 24)),
    messages: messages.map((each) => ({
      from: laneOf(each.from),
      to: laneOf(each.to),
      sentS: round(each.sentNs),
      arrivedS: each.arrivedNs === null ? null : round(each.arrivedNs),
      kind: kindOf.get(each.kind) ?? 0,
      text: shorten(each.text, 160),
    })),
    notes: [...notes, ...invariantNotes(region)].map(({ node, timeNs, text }) => ({
      lane: laneOf(node),
      atS: round(timeNs),
      text: shorten(text, 160),
    })),
    operations: region.operations.flatMap((operation) => {
      const lane = laneOfClient.get(operation.process);
      return lane === undefined ? [] : [operationItem(operation, lane, region)];
    }),
    faults: bands.filter(({ beginS, endS }) => beginS * 1e9 <= toNs && endS * 1e9 >= fromNs),
    focusS: [region.focusFromNs / 1e9, region.focusToNs / 1e9],
    shown: `${plural(messages.length, 'message')} between nodes${omitted > 0 ? `; ${count(omitted)} more of this window, further from the violation, are omitted` : ''}.`,
  };
}

/** Marks the time at which a node violated an invariant. */
function invariantNotes({ brokenInvariant }: EvidenceRegion): readonly NodeNote[] {
  if (brokenInvariant?.node === undefined) return [];
  const { node, timeNs, invariant, summary } = brokenInvariant;
  return [{ node, timeNs, text: `✗ ${labelInvariant(invariant)} does not hold: ${summary}` }];
}

function clientName(process: number, { operations }: EvidenceRegion): string {
  const node = operations.find((each) => each.process === process)?.node;
  return `process ${String(process)}${typeof node === 'string' ? `, ${shorten(node, 8)}` : ''}`;
}

function operationItem(
  operation: RegionOperation,
  lane: number,
  { blamed }: EvidenceRegion,
): OperationItem {
  const { process, node, phase, callNs, returnNs, label } = operation;
  const isBlamed = blamed.some((each) => each.process === process && each.callNs === callNs);
  const lasted =
    returnNs === null ? 'never returned' : `lasted ${((returnNs - callNs) / 1e6).toFixed(3)} ms`;
  return {
    lane,
    callS: round(callNs),
    endS: returnNs === null ? null : round(returnNs),
    look: isBlamed ? 'bad' : phase,
    text: shorten(label, 40),
    describe: [
      shorten(label, 200),
      `process ${String(process)}${node === null ? '' : ` on ${shorten(node, 16)}`}`,
      `called at ${(callNs / 1e9).toFixed(6)} s, ${lasted}`,
      ...(isBlamed ? ['✗ shows the violation'] : []),
    ].join('\n'),
  };
}

/** Converts to seconds, rounded to 0.1 µs. */
function round(timeNs: number): number {
  return Math.round(timeNs / 100) / 1e7;
}
