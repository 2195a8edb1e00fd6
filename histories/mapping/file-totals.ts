import type { Json } from '../../core/json.ts';
import { queries } from './conventions.ts';
import { isZero } from './layout.ts';

/** The values of the recognized fields of a record. Undefined means that no field has that role. */
export interface RecordContext {
  readonly line: number;
  /** A whole operation is both an invocation and a completion. */
  readonly isInvocation: boolean;
  readonly isCompletion: boolean;
  readonly isOk: boolean;
  readonly isOutcomeAssumed: boolean;
  readonly process: Json | undefined;
  readonly op: string | undefined;
  readonly key: Json | undefined;
  readonly input: Json | undefined;
  readonly output: Json | undefined;
  /** The role of the time that the record lacks. */
  readonly missingTime: 'time' | 'end' | 'duration' | undefined;
}

/** Counts the records of one kind of operation, or those among them that have some field. */
class Tally {
  invocations = 0;
  completions = 0;
  /** Whether an input or an output was not null, and whether one was. */
  readonly input = { isFilled: false, isMissing: false };
  readonly output = { isFilled: false, isMissing: false };
}

/** Counts all records of a file, or those that have some field. */
export class Counts {
  records = 0;
  invocations = 0;
  readonly byOperation = new Map<string, Tally>();

  /** Returns the tally of the record's operation. */
  add({ op = 'txn', isInvocation, isCompletion }: RecordContext): Tally {
    let tally = this.byOperation.get(op);
    if (tally === undefined) this.byOperation.set(op, (tally = new Tally()));
    this.records++;
    if (isInvocation) this.invocations++;
    if (isInvocation) tally.invocations++;
    if (isCompletion) tally.completions++;
    return tally;
  }
}

/** Totals over all records of a file. */
export class FileTotals extends Counts {
  hasTimes = false;
  hasResults = false;
  hasEmptyResults = false;
  hasNumberKeys = false;
  hasStringKeys = false;

  get hasKeys(): boolean {
    return this.hasNumberKeys || this.hasStringKeys;
  }

  count(context: RecordContext): void {
    const { op, key, input = null, output = null } = context;
    const tally = this.add(context);
    if (typeof key === 'number') this.hasNumberKeys = true;
    else if (key !== undefined) this.hasStringKeys = true;
    if (context.missingTime !== 'time') this.hasTimes = true;
    if (input !== null) tally.input.isFilled = true;
    if (output !== null) tally.output.isFilled = true;
    this.hasResults ||= queries.has(op ?? '') && !isZero(output);
    this.hasEmptyResults ||= context.isOk && isZero(output) && queries.has(op ?? '');
  }
}
