import type { Json } from '../../../core/json.ts';
import { type Role, formatValue } from './mapping.ts';

/** A field or value that dtest does not understand and that could change the verdict. */
export interface Unrecognized {
  readonly field: string;
  /** The first line that shows the problem. */
  readonly line?: number;
  readonly problem: string;
  /** Alternative command-line options, each of which resolves the problem. */
  readonly options: readonly string[];
}

const maxUnrecognized = 20;
const maxGuessedValues = 12;

/** Collects the problems and guesses of one pass through a file, each once. */
export class Findings {
  readonly unrecognized = new Map<string, Unrecognized>();
  /** `FIELD:VALUE=MEANING`, as `--map-value` takes it. */
  readonly guessedValues = new Set<string>();
  readonly notes = new Set<string>();
  /** Facts that could explain an apparent violation. */
  readonly doubts = new Set<string>();

  /** Keeps the first problem of each `kind`, and builds its message only then. */
  report(kind: string, describe: () => Unrecognized): void {
    if (this.unrecognized.has(kind) || this.unrecognized.size >= maxUnrecognized) return;
    this.unrecognized.set(kind, describe());
  }

  guessValue(field: string, value: Json | undefined, meaning: string): void {
    if (this.guessedValues.size >= maxGuessedValues) return;
    this.guessedValues.add(`${field}:${shorten(formatValue(value))}=${meaning}`);
  }
}

/** Formats a problem in a history file, with the options that would resolve it. */
export function describeUnrecognized({ line, problem, options }: Unrecognized): string {
  return `${line === undefined ? '' : `line ${line}: `}${problem}${options.length === 0 ? '' : `; use ${options.join(' or ')}`}`;
}

function shorten(text: string): string {
  return text.length <= 40 ? text : `${text.slice(0, 39)}…`;
}

/** Formats a value or field name as JSON for a message, shortened if it is long. */
export function quote(value: Json | undefined): string {
  return shorten(JSON.stringify(value ?? null));
}

function formatOption(flag: string, argument: string): string {
  const isPlain = /^[\w.,:=/-]+$/.test(argument);
  return `${flag} ${isPlain ? argument : `'${argument.replaceAll("'", `'\\''`)}'`}`;
}

/** Formats the `--map` option that assigns a field to a role. */
export function suggestMap(role: Role | 'ROLE', field: string): string {
  return formatOption('--map', `${role}=${field}`);
}

/** Formats the `--map-value` option that gives a field's value a meaning. */
export function suggestMapValue(field: string, value: Json | undefined, meaning: string): string {
  return formatOption('--map-value', `${field}:${formatValue(value)}=${meaning}`);
}

/** Formats the `--ignore-field` option for a field. */
export function suggestIgnore(field: string): string {
  return formatOption('--ignore-field', field);
}
