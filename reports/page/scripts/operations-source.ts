import type { OperationBlock } from '../../operations/block.ts';
import type { Item, Lane, ItemStyle, SceneSource } from './scene.ts';

/** Which operations to show, and how to group them into lanes. */
export interface Filter {
  readonly lanesBy: 'client' | 'key' | 'node';
  /** An index into the block's kinds; null for all. */
  readonly kind: number | null;
  readonly outcome: number | null;
  /** A key, `p12` for a process, or a part of a label. */
  readonly text: string;
}

interface Columns {
  readonly callS: Float64Array;
  readonly endS: Float64Array;
  readonly lateS: Float64Array;
  readonly process: Float64Array;
  readonly kind: Int32Array;
  readonly outcome: Int32Array;
  readonly key: Int32Array;
  readonly node: Int32Array;
  readonly label: Int32Array;
  readonly error: Int32Array;
}

/**
 * Creates the data provider for the operation timeline, which returns the rows and bars to draw for
 * a time range. It calls `getFilter` each time, so filter changes apply on the next refresh.
 */
export function operationsSource(block: OperationBlock, getFilter: () => Filter): SceneSource {
  const columns = decodeColumns(block);
  const blamed = new Set(block.regions.flatMap((each) => each.blamed));
  return {
    startS: 0,
    endS: block.endS,
    faults: block.faults,
    laneScale: 1,
    first: initialRange(block, columns),
    scene(fromS, toS) {
      const filter = getFilter();
      const indexes = findVisible(block, columns, { filter, fromS, toS });
      const { laneOf, lanes, hidden } = assignOperationLanes(block, columns, { indexes, filter });
      const items = indexes.flatMap((at): Item[] => {
        const lane = laneOf.get(at);
        if (lane === undefined) return [];
        return [itemOf(block, columns, { at, lane, isBlamed: blamed.has(at) })];
      });
      const rest =
        hidden > 0
          ? `, ${hidden.toLocaleString('en-US')} more in lanes further down: zoom in or filter`
          : '';
      return {
        lanes,
        items,
        note: `${items.length.toLocaleString('en-US')} operations shown${rest}.${sampledNote(block, fromS, toS)}`,
      };
    },
    describe: (at) => describeOperation(block, columns, { at, isBlamed: blamed.has(at) }),
  };
}

function decodeColumns(block: OperationBlock): Columns {
  const bytes = atob(block.columns);
  let position = 0;
  const next = (): number => {
    let value = 0;
    for (let scale = 1; ; scale *= 0x80) {
      const byte = bytes.charCodeAt(position++);
      value += (byte & 0x7f) * scale;
      if (!(byte >= 0x80)) return value;
    }
  };
  const floats = () => new Float64Array(block.length);
  const whole = () => new Int32Array(block.length);
  const columns = {
    callS: floats(),
    endS: floats(),
    lateS: floats(),
    process: floats(),
    kind: whole(),
    outcome: whole(),
    key: whole(),
    node: whole(),
    label: whole(),
    error: whole(),
  };
  let callUs = 0;
  for (let at = 0; at < block.length; at++) {
    callUs += next();
    const lasted = next();
    columns.callS[at] = callUs / 1e6;
    columns.endS[at] = lasted === 0 ? Infinity : (callUs + lasted - 1) / 1e6;
    columns.lateS[at] = next() / 1e6;
    columns.process[at] = next();
    for (const name of ['kind', 'outcome', 'key', 'node', 'label', 'error'] as const)
      columns[name][at] = next();
  }
  return columns;
}

/** Estimates the real number of operations in a range, if the page contains only a sample. */
function sampledNote({ totals, endS }: OperationBlock, fromS: number, toS: number): string {
  if (totals.length === 0) return '';
  const widthS = endS / totals.length;
  let sum = 0;
  totals.forEach((total, at) => {
    const overlapS = Math.min(toS, (at + 1) * widthS) - Math.max(fromS, at * widthS);
    if (overlapS > 0) sum += (total * overlapS) / widthS;
  });
  const rounded = Number(sum.toPrecision(2)).toLocaleString('en-US');
  return ` The page has a sample of the operations; about ${rounded} were called in this time.`;
}

/**
 * Chooses the initial range: around the first violation, or else a few hundred operations at the
 * first fault.
 */
function initialRange(block: OperationBlock, { callS }: Columns): readonly [number, number] {
  const [region] = block.regions;
  if (region !== undefined) {
    const marginS = Math.max(0.002, (region.toS - region.fromS) * 1.5);
    return [region.fromS - marginS, region.toS + marginS];
  }
  const beginS = block.faults[0]?.beginS ?? 0;
  const first = Math.max(0, callS.findIndex((each) => each >= beginS) - 60);
  const last = Math.min(block.length - 1, first + 240);
  return densestRange(callS.subarray(first, last + 1)) ?? [0, block.endS];
}

/** A group with fewer operations is not split further. */
const minClusterSize = 20;

/**
 * Returns the range of the largest cluster of calls. Including calls beyond a long gap would
 * squeeze the rest.
 */
function densestRange(callS: Float64Array): readonly [number, number] | null {
  const fromS = callS[0];
  const toS = callS.at(-1);
  if (fromS === undefined || toS === undefined) return null;
  const after = callS.findIndex((each, at) => each - (callS[at - 1] ?? each) > (toS - fromS) / 4);
  if (after === -1 || callS.length < minClusterSize) return [fromS, toS];
  return densestRange(after * 2 > callS.length ? callS.subarray(0, after) : callS.subarray(after));
}

interface RangeQuery {
  readonly filter: Filter;
  readonly fromS: number;
  readonly toS: number;
}

function findVisible(block: OperationBlock, columns: Columns, query: RangeQuery): number[] {
  const { filter, fromS, toS } = query;
  const { callS, endS, kind, outcome } = columns;
  const text = filter.text.trim().toLowerCase();
  const indexes: number[] = [];
  for (let at = 0; at < block.length && (callS[at] ?? 0) <= toS; at++) {
    // Show an incomplete operation only near its start, or it would appear in every later range.
    const end = endS[at] ?? 0;
    if ((end === Infinity ? (callS[at] ?? 0) + 1 : end) < fromS) continue;
    if (filter.kind !== null && kind[at] !== filter.kind) continue;
    if (filter.outcome !== null && outcome[at] !== filter.outcome) continue;
    if (text !== '' && !matchesText(block, columns, at, text)) continue;
    indexes.push(at);
  }
  return indexes;
}

function matchesText(block: OperationBlock, columns: Columns, at: number, text: string): boolean {
  if (/^p\d+$/.test(text)) return columns.process[at] === Number(text.slice(1));
  const key = block.keys[(columns.key[at] ?? 0) - 1];
  const label = block.labels[columns.label[at] ?? 0] ?? '';
  return key?.toLowerCase() === text || label.toLowerCase().includes(text);
}

/** The lane of each operation, and the number of operations that did not fit. */
interface LanePlan {
  readonly laneOf: ReadonlyMap<number, number>;
  readonly lanes: readonly Lane[];
  readonly hidden: number;
}

/** Assigns a lane to each client, key or node, with extra lanes for overlapping operations. */
function assignOperationLanes(
  block: OperationBlock,
  columns: Columns,
  { indexes, filter }: { readonly indexes: readonly number[]; readonly filter: Filter },
): LanePlan {
  // More lanes would be impractical to scroll through.
  const maxLanes = 120;
  const groups = new Map<number, number[]>();
  for (const at of indexes) {
    const group = groupOf(block, columns, at, filter.lanesBy);
    const members = groups.get(group);
    if (members === undefined) groups.set(group, [at]);
    else members.push(at);
  }
  const laneOf = new Map<number, number>();
  const lanes: Lane[] = [];
  let hidden = 0;
  for (const [group, members] of [...groups].sort((a, b) => a[0] - b[0])) {
    const freeFrom: number[] = [];
    const base = lanes.length;
    for (const at of members) {
      const callS = columns.callS[at] ?? 0;
      const free = freeFrom.findIndex((each) => each <= callS);
      const offset = free === -1 ? freeFrom.length : free;
      const endS = columns.endS[at] ?? 0;
      if (base + offset >= maxLanes) hidden++;
      else {
        freeFrom[offset] = endS === Infinity ? callS + 1 : endS;
        laneOf.set(at, base + offset);
      }
    }
    const label = groupName(block, group, filter.lanesBy);
    freeFrom.forEach((_, offset) => lanes.push({ label: offset === 0 ? label : '' }));
  }
  return { laneOf, lanes, hidden };
}

function groupOf(
  { concurrency }: OperationBlock,
  columns: Columns,
  at: number,
  lanesBy: Filter['lanesBy'],
): number {
  if (lanesBy === 'key') return columns.key[at] ?? 0;
  if (lanesBy === 'node') return columns.node[at] ?? 0;
  return (columns.process[at] ?? 0) % Math.max(1, concurrency);
}

function groupName(block: OperationBlock, group: number, lanesBy: Filter['lanesBy']): string {
  if (lanesBy === 'key') return group === 0 ? 'no key' : `key ${block.keys[group - 1] ?? ''}`;
  if (lanesBy === 'node') return group === 0 ? 'no node' : (block.nodes[group - 1] ?? '');
  return `worker ${String(group)}`;
}

function itemOf(
  block: OperationBlock,
  columns: Columns,
  {
    at,
    lane,
    isBlamed,
  }: { readonly at: number; readonly lane: number; readonly isBlamed: boolean },
): Item {
  const looks: readonly ItemStyle[] = ['ok', 'fail', 'info', 'info', 'mismatch'];
  return {
    id: at,
    kind: 'bar',
    lane,
    toLane: lane,
    fromS: columns.callS[at] ?? 0,
    toS: columns.endS[at] ?? Infinity,
    look: isBlamed ? 'bad' : (looks[columns.outcome[at] ?? 0] ?? 'ok'),
    text: block.labels[columns.label[at] ?? 0] ?? '',
  };
}

function describeOperation(
  block: OperationBlock,
  columns: Columns,
  { at, isBlamed }: { readonly at: number; readonly isBlamed: boolean },
): string {
  const outcomes = [
    'ok: it took effect',
    'fail: it had no effect',
    'info: whether it took effect is unknown',
    'open: it never returned',
    'mismatch: its condition was not met',
  ];
  const call = columns.callS[at] ?? 0;
  const end = columns.endS[at] ?? 0;
  const late = columns.lateS[at] ?? 0;
  const key = block.keys[(columns.key[at] ?? 0) - 1];
  const node = block.nodes[(columns.node[at] ?? 0) - 1];
  const error = block.errors[(columns.error[at] ?? 0) - 1];
  const lasted = end === Infinity ? 'never ended' : `lasted ${((end - call) * 1e3).toFixed(3)} ms`;
  return [
    block.labels[columns.label[at] ?? 0] ?? '',
    `process ${String(columns.process[at])}${node === undefined ? '' : ` on ${node}`}${key === undefined ? '' : `, key ${key}`}`,
    `called at ${call.toFixed(6)} s, ${lasted}${late > 0 ? `, ${(late * 1e3).toFixed(3)} ms after it was due` : ''}`,
    `${outcomes[columns.outcome[at] ?? 0] ?? ''}${error === undefined ? '' : ` (${error})`}`,
    ...(isBlamed ? ['✗ part of the violation: see Evidence'] : []),
  ].join('\n');
}
