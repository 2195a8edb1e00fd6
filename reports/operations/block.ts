import { isFaultEvent, type OpEvent } from '../../core/history/event.ts';
import { base64 } from '../base64.ts';
import { type FaultBand, assignLanes, mergeCrowdedBands } from '../charts/fault-bands.ts';
import { columnAt, open as neverCompleted, outcomeOf } from '../charts/observations.ts';
import { type ChartData, describeOperationCount, getAllOperations } from '../charts/chart-data.ts';
import { count } from '../format.ts';
import { shorten } from '../../core/visible-text.ts';
import type { ReportInput } from '../records.ts';
import { type OperationSelection, selectOperations } from './choose.ts';
import { inferConcurrency } from './clients.ts';
import { formatOperationLabel } from './label.ts';
import { type EvidenceRegion, findEvidenceRegions } from './evidence-regions.ts';
import { encodeVarints } from './varints.ts';

/**
 * The operations embedded in a page. `columns` is base64 of variable-length integers, ten per
 * operation in order of invocation: microseconds since the previous invocation, duration plus 1 (0
 * if it never completed), start delay, process, and table indexes for kind, outcome, key plus 1,
 * node plus 1, label and error plus 1.
 */
export interface OperationBlock {
  readonly columns: string;
  readonly length: number;
  readonly kinds: readonly string[];
  readonly keys: readonly string[];
  readonly nodes: readonly string[];
  readonly labels: readonly string[];
  readonly errors: readonly string[];
  /**
   * Number of concurrent clients. After an indeterminate operation, a client's process number grows
   * by this.
   */
  readonly concurrency: number;
  readonly endS: number;
  readonly faults: readonly FaultBand[];
  /** Time ranges to jump to, with the indexes of the operations that exposed each violation. */
  readonly regions: readonly {
    readonly name: string;
    readonly fromS: number;
    readonly toS: number;
    readonly blamed: readonly number[];
  }[];
  /** A sentence that says which operations the page contains. */
  readonly shown: string;
  /**
   * Invocations in each equal-length interval of the run. Empty if the page contains all
   * operations.
   */
  readonly totals: readonly number[];
}

/** About one megabyte with labels of typical length. */
const maxOperations = 40_000;
/** Total length of all labels. Beyond it, an operation is labeled only with its type. */
const maxLabelText = 1_000_000;

/**
 * Selects up to `limit` operations of a run and encodes them for the report's interactive timeline.
 * It reads the history again for the labels, which the chart data lacks.
 */
export function operationBlock(run: ReportInput, limit = maxOperations): OperationBlock {
  const subject = getAllOperations(run);
  const regions = findEvidenceRegions(run);
  const chosen = selectOperations(subject.seen, { regions, bands: subject.bands, limit });
  const written = write(
    run,
    chosen.indexes.map((at) => columnAt(subject.seen.ordinal, at)),
  );
  return {
    ...written.tables,
    columns: written.columns,
    length: chosen.indexes.length,
    concurrency: run.plan?.concurrency ?? inferConcurrency(run.history),
    endS: subject.endS,
    faults: assignLanes(mergeCrowdedBands(subject.bands, subject.endS)),
    regions: regions.map((each) => ({
      name: shorten(each.name, 80),
      fromS: each.focusFromNs / 1e9,
      toS: each.focusToNs / 1e9,
      blamed: blamedIn(each, written.placeOf),
    })),
    shown: describeSelection(subject, chosen),
    totals: chosen.rules.length === 0 ? [] : totalsOf(subject),
  };
}

const intervalCount = 1000;

function totalsOf({ seen, endS }: ChartData): number[] {
  const totals = new Array<number>(intervalCount).fill(0);
  for (let at = 0; at < seen.length; at++) {
    const fraction = columnAt(seen.callNs, at) / 1e9 / endS;
    const interval = Math.min(intervalCount - 1, Math.floor(fraction * intervalCount));
    totals[interval] = (totals[interval] ?? 0) + columnAt(seen.isSampled, at) * seen.stride;
  }
  return totals;
}

function describeSelection(subject: ChartData, { indexes, rules }: OperationSelection): string {
  const { seen } = subject;
  const all = describeOperationCount(subject);
  if (rules.length === 0) return `All ${all} are in this page.`;
  const shown = `${count(indexes.length)} of ${all} are in this page.`;
  if (seen.stride === 1)
    return `${shown} Kept were ${rules.join('; ')}. Rates and quantiles count all of them.`;
  return `${shown} They come from a sample of 1 in ${count(seen.stride)}, with the slowest operations and those of a violation. Of that sample: ${rules.join('; ')}.`;
}

function blamedIn({ blamed }: EvidenceRegion, placeOf: ReadonlyMap<string, number>): number[] {
  return blamed.flatMap(({ process, callNs }) => placeOf.get(nameOf(process, callNs)) ?? []);
}

function nameOf(process: number, callNs: number): string {
  return `${String(process)} ${String(callNs)}`;
}

function write({ history }: ReportInput, ordinals: Uint32Array) {
  const tables = tablesOf();
  const rows: Row[] = [];
  const open = new Map<number, Row>();
  let ordinal = 0;
  for (const event of history.events()) {
    if (isFaultEvent(event)) continue;
    if (event.phase === 'invoke') {
      open.delete(event.process);
      if (ordinals[rows.length] === ordinal++) {
        const row: Row = { invoke: event };
        rows.push(row);
        open.set(event.process, row);
      }
    } else {
      const row = open.get(event.process);
      if (row === undefined) continue;
      row.complete = event;
      open.delete(event.process);
    }
  }
  const placeOf = new Map<string, number>();
  const integers: number[] = [];
  let lastUs = 0;
  rows.forEach(({ invoke, complete }, place) => {
    placeOf.set(nameOf(invoke.process, invoke.timeNs), place);
    const callUs = Math.max(lastUs, micros(invoke.timeNs));
    integers.push(callUs - lastUs);
    lastUs = callUs;
    integers.push(complete === undefined ? 0 : Math.max(0, micros(complete.timeNs) - callUs) + 1);
    integers.push(Math.max(0, callUs - micros(invoke.dueNs ?? invoke.timeNs)));
    integers.push(Math.max(0, Math.trunc(invoke.process)));
    integers.push(...tables.indexesOf(invoke, complete));
  });
  return {
    columns: base64(encodeVarints(integers)),
    tables: tables.finish(),
    placeOf,
  };
}

interface Row {
  readonly invoke: OpEvent;
  complete?: OpEvent;
}

function micros(ns: number): number {
  return Math.round(ns / 1000);
}

function tablesOf() {
  const kinds = table();
  const keys = table();
  const nodes = table();
  const labels = table();
  const errors = table();
  let room = maxLabelText;
  const labelOf = (invoke: OpEvent, complete: OpEvent | undefined): string => {
    const label = room > 0 ? formatOperationLabel(invoke, complete) : shorten(invoke.op, 24);
    room -= label.length;
    return label;
  };
  return {
    indexesOf(invoke: OpEvent, complete: OpEvent | undefined): number[] {
      const { op, key, node } = invoke;
      const error = complete?.error;
      return [
        kinds.indexOf(shorten(op, 24)),
        complete === undefined ? neverCompleted : outcomeOf(complete),
        key === undefined ? 0 : keys.indexOf(shorten(String(key), 24)) + 1,
        node === undefined ? 0 : nodes.indexOf(shorten(node, 24)) + 1,
        labels.indexOf(labelOf(invoke, complete)),
        error === undefined ? 0 : errors.indexOf(shorten(error, room > 0 ? 80 : 12)) + 1,
      ];
    },
    finish: () => ({
      kinds: kinds.names,
      keys: keys.names,
      nodes: nodes.names,
      labels: labels.names,
      errors: errors.names,
    }),
  };
}

/** Creates a string table that numbers distinct names in order of appearance. */
function table() {
  const numbers = new Map<string, number>();
  const names: string[] = [];
  return {
    names,
    indexOf(name: string): number {
      const known = numbers.get(name);
      if (known !== undefined) return known;
      numbers.set(name, names.length);
      return names.push(name) - 1;
    },
  };
}
