import type { Json } from '../../core/json.ts';
import { BadInput, type SourceLocation } from '../bad-input.ts';
import { Batches } from '../batches.ts';
import type { ReadOptions } from './read-options.ts';
import { inferLayout } from '../mapping/infer-layout.ts';
import type { Layout } from '../mapping/layout.ts';
import { matchLetterCase, respellLateFields } from '../mapping/letter-case.ts';
import { RecordDecoder } from '../mapping/record-decoder.ts';
import { recordGuesses, publishInputReport } from './publish-input-report.ts';
import { TimeFields } from '../mapping/time-fields.ts';
import { createProcessNumbers } from './process-numbers.ts';
import type { HistoryRecord } from '../record.ts';

/** The state of one pass through the records of a file. */
export class FilePass {
  readonly layout: Layout;
  readonly decoder: RecordDecoder;
  readonly times: TimeFields;
  readonly onRecord: ReadOptions['onRecord'];
  readonly onMissingClient: ReadOptions['onMissingClient'];
  private readonly options: ReadOptions;
  private readonly absentPaths: readonly string[];
  private readonly processes = createProcessNumbers();
  private skipped = 0;
  private firstSkipped: SourceLocation | undefined;

  /** Infers the layout from the first records, unless it is given. */
  constructor(beginning: readonly HistoryRecord[], options: ReadOptions, layout?: Layout) {
    const sample = beginning.map(({ fields }) => fields);
    this.options = options;
    this.onRecord = options.onRecord;
    this.onMissingClient = options.onMissingClient;
    const given = layout === undefined ? options.mapping : undefined;
    const { mapping, notes, absent } = matchLetterCase(given ?? {}, beginning);
    this.absentPaths = absent;
    this.layout = layout ?? inferLayout(beginning, mapping, null, options.checksVersions);
    this.decoder = new RecordDecoder(this.layout, options);
    this.times = new TimeFields(this.layout, sample, this.decoder.inputReport);
    for (const note of notes) this.decoder.inputReport.notes.add(note);
    if (layout === undefined) recordGuesses(this.layout, this.decoder.inputReport);
    options.onLayout?.(this.layout);
  }

  /** Spells the mapped fields that first appear after the beginning as the layout does. */
  respell(records: Batches<HistoryRecord>): Batches<HistoryRecord> {
    if (this.absentPaths.length === 0) return records;
    const { notes } = this.decoder.inputReport;
    return records.mapBatches((batch) =>
      batch.map((record) => respellLateFields(record, this.absentPaths, notes)),
    );
  }

  numberProcess(process: Json, isInvocation: boolean, where: SourceLocation): number {
    if (typeof process !== 'number' || Number.isSafeInteger(process)) {
      return this.processes.of(process, isInvocation);
    }
    if (Number.isInteger(process)) return this.processes.of(String(process), isInvocation);
    throw new BadInput(where, 'a process that is an integer or a name', String(process));
  }

  /** Counts a record that is not about an operation. */
  skip(record: HistoryRecord): void {
    this.skipped++;
    this.firstSkipped ??= record.where;
    this.onRecord?.(record, []);
  }

  /** Reports the guesses and problems in the records that have been read. */
  finish(): void {
    const { decoder, options, skipped, firstSkipped } = this;
    decoder.finish();
    publishInputReport(decoder.inputReport, options);
    const names = this.processes.guesses();
    if (names !== null) options.onNote?.(names);
    if (firstSkipped === undefined) return;
    const records = skipped === 1 ? '1 record that is' : `${skipped} records that are`;
    const { file, line } = firstSkipped;
    options.onNote?.(`skipped ${records} not about an operation, the first at ${file}:${line}`);
  }
}
