// Runs the ordinary inference and decoder over a file, and records what they decide.
import type { Json } from '../../../core/json.ts';
import { BadInput } from '../../bad-input.ts';
import { type HistoryRecord, sampleRecords } from '../../record.ts';
import type { EventType } from '../conventions.ts';
import { inferLayout } from '../infer-layout.ts';
import { type Layout, isBlank, readPath, translateValue } from '../layout.ts';
import { matchLetterCase } from '../letter-case.ts';
import { type Mapping, formatValue } from '../mapping.ts';
import { toErrorPattern } from '../read-errors.ts';
import { type DecodedRecord, RecordDecoder } from '../record-decoder.ts';
import { expandField } from '../shorthand.ts';
import { TimeFields } from '../time-fields.ts';
import { isNever } from '../times.ts';

/** The outcome that the decoder gave to one operation with one combination of signals. */
export interface OutcomeCase {
  readonly op: string;
  /** By path, the values of the fields that decide outcomes, unless they are blank. An error is a pattern. */
  readonly signals: ReadonlyMap<string, Json>;
  readonly outcome: string;
  readonly decidedBy: string | undefined;
  readonly record: HistoryRecord;
}

/** How the reader understood one file. */
export class Transcript {
  readonly sample: readonly HistoryRecord[];
  readonly layout: Layout;
  readonly decoder: RecordDecoder;
  readonly times: TimeFields;
  /** By its name in the file, each operation with its first record. */
  readonly operations = new Map<Json, { readonly op: string; readonly record: HistoryRecord }>();
  /** The values of the type field, with their meaning if it is known. */
  readonly types = new Map<Json, EventType | undefined>();
  readonly cases = new Map<string, OutcomeCase>();
  /** What stands in place of the end of an operation that never returned. */
  readonly pendingEnds = new Set<Json>();
  /** The top-level fields that some record has. */
  readonly present = new Set<string>();
  /** Whether requests or responses are tuples or tagged unions, whose parts have no path. */
  hasShorthand = false;
  hasFaults = false;
  private readonly invocations = new Map<string, DecodedRecord>();

  constructor(
    sample: readonly HistoryRecord[],
    mapping: Mapping,
    rename: Readonly<Record<string, string>>,
  ) {
    this.sample = sample;
    this.layout = inferLayout(sample, matchLetterCase(mapping, sample).mapping, 'operations');
    this.decoder = new RecordDecoder(this.layout, { rename });
    this.times = new TimeFields(
      this.layout,
      sample.map(({ fields }) => fields),
      this.decoder.inputReport,
    );
    for (const record of sample) this.take(record);
  }

  take(record: HistoryRecord): void {
    const { get, inputReport } = this.decoder;
    if (get.process(record.fields) === 'nemesis') {
      this.hasFaults = true;
      return;
    }
    for (const name in record.fields) this.present.add(name);
    try {
      this.decode(record);
    } catch (error) {
      if (!(error instanceof BadInput)) throw error;
      inputReport.report('bad input', { field: '', problem: error.message });
    }
  }

  private decode(record: HistoryRecord): void {
    const { decoder, layout } = this;
    const { fields } = record;
    const kind = this.readKind(record);
    if (kind === undefined) return;
    const isCompletion = layout.shape === 'events' && kind !== 'invoke';
    const link = formatValue(decoder.get.id(fields) ?? decoder.get.process(fields));
    const invocation = isCompletion ? this.invocations.get(link) : undefined;
    const decoded = decoder.decode(record, kind, invocation);
    if (kind === 'invoke') this.invocations.set(link, decoded);
    else this.invocations.delete(link);
    const op = decoder.names.of(decoded.op ?? invocation?.op ?? 'txn');
    if (!isCompletion) {
      const name = this.readRaw(record, 'operation');
      if (!this.operations.has(name) && this.operations.size < maxOperations)
        this.operations.set(name, { op, record });
      this.hasShorthand ||= expandField(fields, layout.request, 'request') !== fields;
    }
    if (kind === 'invoke') return;
    this.hasShorthand ||= expandField(fields, layout.response, 'response') !== fields;
    const signals = this.readSignals(record, op);
    const id = JSON.stringify([op, ...signals]);
    if (decoded.outcome === undefined || this.cases.has(id) || this.cases.size >= maxCases) return;
    const { phase, isAbsent, decidedBy } = decoded.outcome;
    this.cases.set(id, { op, signals, outcome: isAbsent ? 'not-found' : phase, decidedBy, record });
  }

  private readKind(record: HistoryRecord): EventType | 'whole' | 'pending' | undefined {
    const { get, outcomeFields } = this.decoder;
    const { fields, where } = record;
    if (this.layout.shape === 'operations') {
      const hasTimes = this.layout.fields.start.length > 0;
      const end = get.end(fields) ?? get.duration(fields);
      const isPending =
        hasTimes && (isBlank(end) || isNever(end)) && !outcomeFields.hasFailed(fields);
      if (isPending) this.pendingEnds.add(end ?? null);
      return isPending ? 'pending' : 'whole';
    }
    const type = this.decoder.readType(fields, where.line);
    if (this.types.size < maxOperations) this.types.set(this.readRaw(record, 'type'), type);
    return type;
  }

  private readRaw({ fields }: HistoryRecord, role: 'operation' | 'type'): Json {
    const values = this.layout.fields[role].map(
      ({ segments }) => readPath(fields, segments) ?? null,
    );
    return values.find((value) => value !== null) ?? null;
  }

  private readSignals({ fields }: HistoryRecord, op: string): OutcomeCase['signals'] {
    const { outcome, error } = this.decoder.outcomeFields.listFields();
    const scoped = (this.layout.scoped ?? []).filter(
      (field) =>
        field.op === op && translateValue(field, readPath(fields, field.segments)) !== undefined,
    );
    const signals = new Map<string, Json>();
    for (const field of [...this.layout.fields.type, ...outcome, ...error, ...scoped]) {
      const value = readPath(fields, field.segments) ?? null;
      if (isBlank(value) && !scoped.includes(field)) continue;
      const isText =
        error.includes(field) && (typeof value === 'string' || typeof value === 'object');
      signals.set(field.path, isText ? toErrorPattern(value, this.decoder.get.key(fields)) : value);
    }
    return signals;
  }
}

/** The generated function throws for a name or an outcome beyond these limits. */
const maxOperations = 50;
const maxCases = 200;

/** Holds back the first records, from which the layout is inferred. */
export class TranscriptRecorder {
  private readonly sample: HistoryRecord[] = [];
  private readonly create: () => Transcript;
  private transcript: Transcript | undefined;

  constructor(mapping: Mapping, rename: Readonly<Record<string, string>>) {
    this.create = () => new Transcript(this.sample, mapping, rename);
  }

  take(record: HistoryRecord): void {
    if (this.sample.length < sampleRecords) this.sample.push(record);
    else (this.transcript ??= this.create()).take(record);
  }

  finish(): Transcript {
    const transcript = this.transcript ?? this.create();
    transcript.decoder.finish();
    return transcript;
  }
}
