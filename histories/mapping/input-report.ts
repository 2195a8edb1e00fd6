import type { Json } from '../../core/json.ts';
import { type Ambiguity, type Reading, ifSo, translate } from './ambiguity.ts';
import { formatValue } from './mapping.ts';

/** A field or value that dtest does not understand and that could change the verdict. */
export interface Unrecognized {
  readonly field: string;
  /** The first line that shows the problem. */
  readonly line?: number;
  readonly problem: string;
  /** The value, if it is an unknown outcome. */
  readonly value?: Json | undefined;
  /** Whether the operations concerned were made indeterminate, so that they cannot cause a violation. */
  readonly isContained?: boolean;
  /** Readings that the data may confirm. None is shown before it has been tested. */
  readonly candidates?: readonly Reading[];
}

const maxUnrecognized = 20;
const maxGuessedValues = 12;

/** Collects the problems and guesses of one pass through a file, each once. */
export class InputReport {
  readonly unrecognized = new Map<string, Unrecognized>();
  readonly ambiguities = new Map<string, Ambiguity>();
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
    if (this.unrecognized.has(kind)) return;
    if (this.unrecognized.size < maxUnrecognized) this.unrecognized.set(kind, problem);
    // The limit must not hide the only problem that could cause a violation.
    else if (problem.isContained !== true) this.unrecognized.set('last', problem);
  }

  addAmbiguity(ambiguity: Ambiguity, id = JSON.stringify(ambiguity.alternatives)): void {
    if (!this.ambiguities.has(id)) this.ambiguities.set(id, ambiguity);
  }

  /** In a file without keys, a violation may come from checking several objects as one. */
  proposeKey(path: string, assumed: Reading): void {
    this.addAmbiguity({
      question: `no field is named as the key; is it ${quote(path)}?`,
      assumed,
      alternatives: ifSo({ fields: { key: path } }),
      threatens: 'invalid',
      kind: 'independent',
    });
  }

  /** Recorders also write a plain negative, such as `"ok": false`, after a timeout. */
  doubtFailure(path: string, value: Json | undefined, line: number, op?: string): void {
    const field = op === undefined ? path : `${path}@${op}`;
    const id = `${field}:${formatValue(value)}`;
    if (this.ambiguities.has(id) || this.definiteFailures.has(id)) return;
    this.ambiguities.set(id, {
      question: `line ${line}: can an operation with ${quote(path)}: ${quote(value)} have taken effect, as after a timeout?`,
      assumed: translate(field, value, 'fail'),
      alternatives: ifSo(translate(field, value, 'info')),
      threatens: 'invalid',
      kind: 'dominant',
    });
  }

  noteFailure(path: string, value: Json | undefined, line: number): void {
    if (!this.statedFailures.has(value)) this.statedFailures.set(value, { path, line });
  }

  /** Withdraws that doubt, because the recorder marks its timeouts in another field. */
  trustFailure(path: string, value: Json | undefined, op?: string): void {
    const id = `${op === undefined ? path : `${path}@${op}`}:${formatValue(value)}`;
    this.definiteFailures.add(id);
    this.ambiguities.delete(id);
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
