import type { Json } from '../../../core/json.ts';
import { type Mapping, formatValue } from './mapping.ts';

/** Options with which a file is read differently. */
export interface Remedy extends Pick<Mapping, 'fields' | 'values'> {
  readonly sort?: 'time' | 'no' | undefined;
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
  readonly threatens: 'valid' | 'invalid';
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

  /** Keeps the first problem of each `kind`. */
  report(kind: string, problem: Unrecognized): void {
    if (this.unrecognized.has(kind) || this.unrecognized.size >= maxUnrecognized) return;
    this.unrecognized.set(kind, problem);
  }

  addRival(rival: Rival): void {
    const id = JSON.stringify(rival.remedy);
    if (!this.rivals.has(id) && this.rivals.size < maxRivals) this.rivals.set(id, rival);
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
