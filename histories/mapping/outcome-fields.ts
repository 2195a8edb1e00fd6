import type { Json, JsonObject } from '../../core/json.ts';
import {
  type EventType,
  type OutcomeSignal,
  type SignalTable,
  conventionalNames,
  errorValues,
  findSignalTable,
  isOutcomeField,
  lookUpValue,
  normalizeName,
} from './conventions.ts';
import { type InputReport } from './input-report.ts';
import {
  type Field,
  type Getter,
  type Layout,
  compileRawGetter,
  translateValue,
} from './layout.ts';

export interface Completion {
  readonly type: Exclude<EventType, 'invoke'>;
  readonly op: string;
  readonly line: number;
}

export interface Source {
  readonly field: Field;
  readonly get: Getter;
  readonly signals: SignalTable;
  /**
   * The operations for which the field has reported `ok`, and the first line without it, by
   * operation.
   */
  readonly confirmed: Set<string>;
  readonly omitted: Map<string, number>;
}

/** The value of one field in a completion. */
export interface Observation {
  readonly source: Source;
  readonly value: Json | undefined;
  readonly completion: Completion;
}

/** The outcome that an observation reports. */
export interface Statement extends Observation {
  readonly signal: OutcomeSignal;
  readonly isGiven: boolean;
}

/** The fields of a file that report outcomes and errors. It learns further ones while the file is read. */
export class OutcomeFields {
  readonly sources: Source[];
  readonly errorSources: Source[];
  /** Those that report the outcome of one operation only. */
  readonly scopedSources: readonly Source[];
  private readonly layout: Layout;
  private readonly inputReport: InputReport;

  constructor(layout: Layout, inputReport: InputReport) {
    this.layout = layout;
    this.inputReport = inputReport;
    this.sources = layout.fields.outcome.map((field) => createSource(field));
    this.errorSources = layout.fields.error.map((field) => createSource(field, errorValues));
    this.scopedSources = (layout.scoped ?? []).map((field) => createSource(field));
  }

  /** Errors are rare, so their field often first appears late in a file. Returns whether this is one. */
  adopt(path: string, value: Json | undefined): boolean {
    const { fields, mapping } = this.layout;
    const name = normalizeName(path);
    const isError = conventionalNames.error.includes(name);
    if (isError ? fields.error[0]?.source === 'given' : !isOutcomeField(name, [value]))
      return false;
    const values = mapping.values?.[path];
    const field: Field = { path, segments: [path], source: 'guessed', values };
    if (isError) this.errorSources.push(createSource(field, errorValues));
    else this.sources.push(createSource(field));
    this.inputReport.guessedFields.add(`${isError ? 'error' : 'outcome'}=${path}`);
    return true;
  }

  /** The flag such as `found`, if the records have one. */
  findPresenceFlag(): Field | undefined {
    return this.sources.find(({ signals }) => signals.get('false') === 'not-found')?.field;
  }

  /** The fields that report outcomes and errors, including those that were adopted. */
  listFields(): Record<'outcome' | 'error', readonly Field[]> {
    return {
      outcome: this.sources.map(({ field }) => field),
      error: this.errorSources.map(({ field }) => field),
    };
  }

  /** Whether an outcome field reports a definite failure. */
  hasFailed(record: JsonObject): boolean {
    return this.sources.some(({ field, get, signals }) => {
      const value = get(record);
      return (translateValue(field, value) ?? lookUpValue(signals, value)) === 'fail';
    });
  }
}

function createSource(field: Field, table?: SignalTable): Source {
  const signals = table ?? findSignalTable(normalizeName(field.segments.at(-1) ?? ''));
  return { field, get: compileRawGetter(field), signals, confirmed: new Set(), omitted: new Map() };
}
