// The words of a confirmed difference.
import { type ApiAnswer, isAccepted } from '../../core/api/description.ts';
import {
  type ScriptedFault,
  type ScriptedRequest,
  type Step,
  getFault,
  listWrites,
} from '../../core/api/script.ts';
import {
  type Difference,
  type Transcript,
  followReference,
  listReferences,
  statusField,
} from '../observations/transcript.ts';
import type { Json } from '../../core/json.ts';
import { maskSecrets } from '../../core/secrets/mask.ts';
import { shorten } from '../../core/visible-text.ts';
import { shellQuote } from '../../core/host/shell-quote.ts';

export interface Finding {
  /** One sentence without a full stop. */
  readonly summary: string;
  /** The last write that it needs. */
  readonly operation: string;
  /** The field that differs. Absent if there is no single one. */
  readonly field?: string;
  readonly steps: readonly Step[];
  /** One line for each step. */
  readonly requests: readonly string[];
  /** The same as a shell session, with the answers that differ. */
  readonly commands: readonly string[];
  /** The line of `api` that declares it intended. */
  readonly declaration: string;
  /** The kinds of milder faults that did not cause it. */
  readonly survived?: readonly string[];
}

/** A shorter pause only lets the nodes finish their work. */
const minShownPauseMs = 2000;
const maxLineLength = 200;
const maxAnswerLength = 350;
/** The characters that are shown before the first difference between two texts. */
const shownContext = 25;
/** A shorter identifier is readable as it is. */
const minNamedLength = 9;

interface ShownWrite {
  readonly request: ScriptedRequest;
  /** The names of the identifiers that it has returned, or that it was refused. May be empty. */
  readonly result: string;
}

type Narrated = Pick<Transcript, 'steps' | 'exchanges' | 'faults'>;

/** Describes the control run that has shown a difference with the fewest steps. */
export class Narrator {
  readonly #transcript: Narrated;
  /** The names of generated identifiers. */
  readonly #names = new Map<string, { readonly name: string; readonly id: number }>();

  /** `shown` has the requests that are mentioned besides the writes. */
  constructor(transcript: Narrated, shown: readonly ScriptedRequest[]) {
    this.#transcript = transcript;
    const references = [...listWrites(transcript.steps), ...shown].flatMap(({ args }) =>
      listReferences(args),
    );
    for (const reference of references) {
      const value = String(followReference(reference, transcript.exchanges));
      const [id] = reference.$from;
      const isEcho = transcript.exchanges.get(id)?.text.includes(value) === true;
      if (value.length < minNamedLength || isEcho || this.#names.has(value)) continue;
      this.#names.set(value, { name: `<id${this.#names.size + 1}>`, id });
    }
  }

  formatRequest({ id, operation }: ScriptedRequest): string {
    return this.#abbreviate(this.#transcript.exchanges.get(id)?.text ?? operation, maxLineLength);
  }

  /** Returns a clause such as `archived was true, and became false`, for the template `was %, and became %`. */
  formatDifference({ field, before, after }: Difference, template: string): string {
    const values = skipCommonStart([before, after]).map((value) =>
      this.#formatValue(value, before, after),
    );
    const subject = { [statusField]: 'the status', '': 'the body' }[field] ?? field;
    return `${shorten(subject, 80)} ${template.replaceAll('%', () => values.shift() ?? '')}`;
  }

  listSteps(): string[] {
    return this.#listEvents().map((event) => {
      if (typeof event === 'string') return `(${event})`;
      const { request, result } = event;
      return `${this.formatRequest(request)}${result === '' ? '' : ` → ${result}`}`;
    });
  }

  /** Returns the steps as lines of a shell, in which comments stand for the faults and the pauses. */
  listCommands(): string[] {
    return this.#listEvents().map((event) => {
      if (typeof event === 'string') return `# ${event}`;
      const { request, result } = event;
      return `${this.formatCommand(request)}${result === '' ? '' : ` # ${result}`}`;
    });
  }

  formatCommand({ id }: ScriptedRequest): string {
    const { command = [] } = this.#transcript.exchanges.get(id) ?? {};
    return command.map((word) => shellQuote(this.#abbreviate(word, Infinity))).join(' ');
  }

  /** Returns a comment of a shell. `when` tells the answer from the one with which it was compared. */
  formatAnswer(when: string, { status, body }: ApiAnswer): string {
    return `# ${when}: ${status} ${this.#abbreviate(JSON.stringify(body), maxAnswerLength)}`;
  }

  /** Lists the names of the identifiers that a request has returned, with commas. */
  listCreated(requestId: number): string {
    const created = [...this.#names.values()].filter(({ id }) => id === requestId);
    return created.map(({ name }) => name).join(', ');
  }

  /** Lists the writes with what they have created, and phrases for the faults and the long pauses. */
  #listEvents(): (ShownWrite | string)[] {
    const { steps, faults, exchanges } = this.#transcript;
    return steps.flatMap((step): ShownWrite | string | (ShownWrite | string)[] => {
      if (step.kind === 'write' || step.kind === 'lookup') {
        const isRefused = !isAccepted(exchanges.get(step.id)?.answers[0]);
        return { request: step, result: isRefused ? 'refused' : this.listCreated(step.id) };
      }
      if (step.kind === 'pause')
        return step.durationMs < minShownPauseMs
          ? []
          : `${Math.round(step.durationMs / 1000)} s pass`;
      const fault = faults.get(step.id) ?? [];
      return step.kind === 'crash' ? [{ request: step.write, result: '' }, fault].flat() : fault;
    });
  }

  /** Two long lists differ in their items, which may lie beyond what is shown. */
  #formatValue(value: Json | undefined, ...both: readonly (Json | undefined)[]): string {
    const isLong = both.some((each) => JSON.stringify(each ?? null).length > 80);
    if (Array.isArray(value) && isLong)
      return value.length === 1 ? '1 item' : `${value.length} items`;
    return value === undefined ? 'empty' : this.#abbreviate(JSON.stringify(value), 80);
  }

  #abbreviate(text: string, maxLength: number): string {
    let named = text;
    for (const [value, { name }] of this.#names)
      named = named.replaceAll(value, name).replaceAll(encodeURIComponent(value), name);
    return shorten(maskSecrets(named), maxLength);
  }
}

/** Two long texts may differ beyond what is shown of them. */
function skipCommonStart(
  both: readonly [Json | undefined, Json | undefined],
): readonly (Json | undefined)[] {
  const [one, other] = both;
  if (typeof one !== 'string' || typeof other !== 'string') return both;
  // A secret is recognized only as a whole.
  const [first, second] = [maskSecrets(one), maskSecrets(other)];
  let common = 0;
  while (common < first.length && first[common] === second[common]) common++;
  if (common <= 2 * shownContext) return both;
  return [first, second].map((text) => `…${text.slice(common - shownContext).toWellFormed()}`);
}

/** Names the last fault of some steps. */
export function nameFault(steps: readonly Step[]): string {
  const { kind }: Partial<ScriptedFault> =
    steps.flatMap((step) => getFault(step) ?? []).at(-1) ?? {};
  if (kind === 'power') return 'a power loss';
  if (kind === 'kill') return 'a kill';
  return kind === 'stop' || kind === 'restart' ? 'a restart' : `the fault ${kind ?? ''}`;
}

/** The same mistake shows in many reads and after many faults, so neither is a part of its name. */
export function nameRule({ operation, field = '' }: Finding): string {
  const place = isWhole(field) ? '' : ` in ${field.split('.').at(-1) ?? ''}`;
  return `answers differ${place} after ${operation}`;
}

export function isWhole(field: string): boolean {
  return field === '' || field === statusField;
}

/** Leaves out the write in place of a whole read, in which no other loss would show any more. */
export function declareKeepingRead(read: string, field: string, write: string): string {
  return declareIntended(isWhole(field) ? write : read, field);
}

export function declareIntended(operation: string, field = ''): string {
  return isWhole(field) ? `without: ['${operation}']` : `ignore: ['${operation} ${field}']`;
}

/** Says what a run has seen, before anything has confirmed it. */
export function describeDifference(operation: string, field: string): string {
  return `the answer of ${operation} differed${field === '' ? '' : ` in ${field}`}`;
}
