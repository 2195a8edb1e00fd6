import type { Json } from '../../core/json.ts';
import { type Mapping, formatValue } from './mapping.ts';

/** Options with which a file is read differently. */
export interface Remedy extends Pick<Mapping, 'fields' | 'values'> {
  readonly sort?: 'time' | 'no' | undefined;
  readonly init?: Json | undefined;
}

/** A field or value that dtest does not understand and that could change the verdict. */
export interface Unrecognized {
  readonly field: string;
  /** The first line that shows the problem. */
  readonly line?: number;
  readonly problem: string;
  /** Remedies that the data may confirm. None is shown before it has been tested. */
  readonly candidates?: readonly Remedy[];
}

/** A second reading of the file, for which another signal speaks. It matters if it changes the verdict. */
export interface Rival {
  readonly problem: string;
  readonly remedy: Remedy;
  /** The verdict that it could overturn. */
  readonly threatens: 'valid' | 'invalid' | 'either';
  /** No signal speaks for it, so it is mentioned only if it makes an invalid history valid. */
  readonly isSpeculative?: boolean;
  /** If only the user can decide: when the remedy is right, and what confirms the first reading. */
  readonly choice?: { readonly condition: string; readonly otherwise: Remedy };
}

const maxUnrecognized = 20;
const maxRivals = 100;
const maxGuessedValues = 12;

/** Collects the problems and guesses of one pass through a file, each once. */
export class Findings {
  readonly unrecognized = new Map<string, Unrecognized>();
  readonly rivals = new Map<string, Rival>();
  /** `ROLE=FIELD`, as `--map` takes it. */
  readonly guessedFields = new Set<string>();
  /** `FIELD:VALUE=MEANING`, as `--map-value` takes it. */
  readonly guessedValues = new Set<string>();
  readonly notes = new Set<string>();
  /** Words such as `fail`, which state that an operation had no effect, with the first place of each. */
  readonly statedFailures = new Map<Json | undefined, { path: string; line: number }>();
  private readonly definiteFailures = new Set<string>();

  /** Keeps the first problem of each `kind`. */
  report(kind: string, problem: Unrecognized): void {
    if (this.unrecognized.has(kind) || this.unrecognized.size >= maxUnrecognized) return;
    this.unrecognized.set(kind, problem);
  }

  addRival(rival: Rival, id = JSON.stringify(rival.remedy)): void {
    if (!this.rivals.has(id) && this.rivals.size < maxRivals) this.rivals.set(id, rival);
  }

  /** Recorders also write a plain negative, such as `"ok": false`, after a timeout. */
  doubtFailure(path: string, value: Json | undefined, line: number, op?: string): void {
    const field = op === undefined ? path : `${path}@${op}`;
    const id = `${field}:${formatValue(value)}`;
    if (this.rivals.has(id) || this.definiteFailures.has(id)) return;
    const problem = `line ${line}: ${quote(path)}: ${quote(value)} was taken for a definite failure`;
    const condition = 'if such an operation may have taken effect, as after a timeout';
    const choice = { condition, otherwise: translate(field, value, 'fail') };
    const remedy = translate(field, value, 'info');
    this.addRival({ problem, remedy, threatens: 'invalid', choice }, id);
  }

  noteFailure(path: string, value: Json | undefined, line: number): void {
    if (!this.statedFailures.has(value)) this.statedFailures.set(value, { path, line });
  }

  /** Withdraws that doubt, because the recorder marks its timeouts in another field. */
  trustFailure(path: string, value: Json | undefined, op?: string): void {
    const id = `${op === undefined ? path : `${path}@${op}`}:${formatValue(value)}`;
    this.definiteFailures.add(id);
    this.rivals.delete(id);
  }

  guessValue(field: string, value: Json | undefined, meaning: string): void {
    if (this.guessedValues.size >= maxGuessedValues) return;
    this.guessedValues.add(`${field}:${shorten(formatValue(value))}=${meaning}`);
  }
}

export function describeUnrecognized({ line, problem }: Unrecognized): string {
  return line === undefined ? problem : `line ${line}: ${problem}`;
}

function shorten(text: string): string {
  return text.length <= 40 ? text : `${text.slice(0, 39)}…`;
}

/** Formats a value or field name as JSON for a message, shortened if it is long. */
export function quote(value: Json | undefined): string {
  return shorten(JSON.stringify(value ?? null));
}

/** The remedy that gives one value of a field a meaning. */
export function translate(field: string, value: Json | undefined, meaning: string): Remedy {
  return { values: { [field]: { [formatValue(value)]: meaning } } };
}
