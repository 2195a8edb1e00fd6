// A sequence may skip numbers after a fault. PostgreSQL reserves 32 at a time, so after a crash the next row gets
// 34 instead of 6. That is no bug, unlike a number that is given out twice. A run and its twin then have the same
// objects under different numbers.
import { type ApiAnswer, getParams, isAccepted } from '../../core/api/description.ts';
import type { Reference, ScriptedRequest } from '../../core/api/script.ts';
import type { Json } from '../../core/json.ts';
import { listDifferences, listValues } from '../observations/answers.ts';
import {
  type Difference,
  type Transcript,
  followReference,
  isReference,
  listReferences,
  statusField,
} from '../observations/transcript.ts';
import { mapLeaves } from '../races/names.ts';
import { isIdentifierName, splitWords } from '../requests/known-values.ts';
import { listRequests, splitAtFirstFault } from './steps.ts';

type Run = Pick<Transcript, 'steps' | 'exchanges' | 'faults'>;

/** A number without the faults, and with them. */
type Pair = readonly [inTwin: bigint, afterFault: bigint];

/** Higher numbers do not name other objects by chance. */
const maxGuessable = 1_000_000n;

/** The identifiers that are higher in a run with faults than in its twin. */
export class Renumbering {
  readonly #faulty: Run;
  readonly #twin: Run;
  readonly #requests: ReadonlyMap<number, ScriptedRequest>;
  /** By their operation, the requests before the first fault, and the writes after it. */
  readonly #earlier: ReadonlyMap<string, readonly ScriptedRequest[]>;
  readonly #laterWrites: ReadonlyMap<string, readonly ScriptedRequest[]>;
  readonly #earlierValues = new Map<string, readonly Json[]>();
  /** The fields, each after its operation, whose values have named the object of an accepted request. */
  readonly #addresses: ReadonlySet<string>;
  readonly #inTwin = new Set<bigint>();
  readonly #afterFault = new Set<bigint>();
  /** The ID of the first request that may have met other numbers than in the twin. */
  #firstId = Infinity;

  constructor(faulty: Run, twin: Run) {
    const [before, after] = splitAtFirstFault(faulty);
    const requests = faulty.steps.flatMap(listRequests);
    const getOperation = ({ operation }: ScriptedRequest): string => operation;
    this.#faulty = faulty;
    this.#twin = twin;
    this.#requests = new Map(requests.map((each) => [each.id, each]));
    this.#earlier = Map.groupBy(before.flatMap(listRequests), getOperation);
    this.#laterWrites = Map.groupBy(
      after.filter((step) => step.kind === 'write'),
      getOperation,
    );
    this.#addresses = new Set(
      requests
        .filter((each) => isAccepted(getAnswer(faulty, each)))
        .flatMap((each) => listReferences(getParams(each) as Json))
        .map((each) => this.#nameSource(each)),
    );
    this.#learnFromAnswers(after.flatMap(listRequests));
    this.#learnFromReferences(requests);
  }

  /** Whether a difference is only another number for the same object, as its identifier or in a link to it. */
  explains(request: ScriptedRequest, difference: Difference): boolean {
    if (!this.mayHaveSkipped(request, difference)) return false;
    if (this.#isIdentifier(request, difference.field)) return true;
    return listPairs(difference).every(
      ([own, other]) => this.#inTwin.has(own) && this.#afterFault.has(other),
    );
  }

  /** Whether a field behaves like a sequence with a gap. So does a count that a fault has raised. */
  mayHaveSkipped(request: ScriptedRequest, difference: Difference): boolean {
    const { operation } = request;
    const { field } = difference;
    if (field === statusField) return false;
    const earlier = this.#earlierValues.getOrInsertComputed(`${operation} ${field}`, () =>
      (this.#earlier.get(operation) ?? []).flatMap((each) => readField(this.#twin, each, field)),
    );
    return hasSkippedAhead(difference, earlier) && !this.#isReused(request, difference);
  }

  /**
   * Lists the requests that may name different objects in the two runs, because they guess a number. The literal
   * 2, or the 2 of a user that is sent for a category, finds an object in one run and none in the other.
   */
  listGuesses(): ScriptedRequest[] {
    return this.#listWithNumber((leaf, path) => {
      const source = isReference(leaf) ? this.#nameSource(leaf) : '';
      return path[0] === 'params' || [source, path.at(-1) ?? ''].some(isIdentifierName);
    });
  }

  /** Also lists those with such a number in any other field, which may be an `owner` as well as an `amount`. */
  listPossibleGuesses(): ScriptedRequest[] {
    return this.#listWithNumber(() => true);
  }

  #listWithNumber(counts: (leaf: Json, path: readonly string[]) => boolean): ScriptedRequest[] {
    const numbers = [...this.#inTwin, ...this.#afterFault].filter((each) => each < maxGuessable);
    const min = numbers.reduce((one, other) => (other < one ? other : one), maxGuessable);
    const max = numbers.reduce((one, other) => (other > one ? other : one), 0n);
    const isAffected = (value: unknown): boolean => {
      const number = toWholeNumber(value);
      return number !== undefined && number >= min && number <= max;
    };
    const hasGuess = (request: ScriptedRequest): boolean => {
      let isFound = false;
      mapLeaves(request.args, (leaf, path) => {
        if (!counts(leaf, path)) return leaf;
        isFound ||= isReference(leaf)
          ? this.#follow(leaf).some(isAffected) && !this.#namesOwnKind(leaf, request, path)
          : isAffected(leaf);
        return leaf;
      });
      return isFound;
    };
    return [...this.#requests.values()].filter((each) => each.id > this.#firstId && hasGuess(each));
  }

  #learnFromAnswers(later: readonly ScriptedRequest[]): void {
    for (const request of later) {
      const [own, other] = [getAnswer(this.#twin, request), getAnswer(this.#faulty, request)];
      if (own === undefined || other === undefined) continue;
      for (const each of listDifferences(request.operation, [own, other], {})) {
        if (!this.#isIdentifier(request, each.field) || !this.mayHaveSkipped(request, each))
          continue;
        // A read may show an object long after its creation.
        for (const pair of listPairs(each)) this.#add(pair, (later[0]?.id ?? 0) - 1);
      }
    }
  }

  /** An identifier may also be in a header, or have skipped at the restart of the survey. */
  #learnFromReferences(requests: readonly ScriptedRequest[]): void {
    for (const reference of requests.flatMap(({ args }) => listReferences(args))) {
      const source = this.#nameSource(reference);
      const isIdentifier = isIdentifierName(source) || this.#addresses.has(source);
      const [own, other] = this.#follow(reference).map(toWholeNumber);
      if (isIdentifier && own !== undefined && other !== undefined && own < other)
        this.#add([own, other], reference.$from[0]);
    }
  }

  #add([own, other]: Pair, afterId: number): void {
    this.#inTwin.add(own);
    this.#afterFault.add(other);
    this.#firstId = Math.min(this.#firstId, afterId);
  }

  /** Returns the operation and the field to which a reference leads. */
  #nameSource({ $from: [id, part, ...path] }: Reference): string {
    const names = part === 'body' ? path : [part, ...path];
    const field = names.filter((key) => typeof key === 'string').join('.');
    return `${this.#requests.get(id)?.operation} ${field}`;
  }

  #follow(reference: Reference): (string | number | undefined)[] {
    return [this.#twin, this.#faulty].map(({ exchanges }) => followReference(reference, exchanges));
  }

  #isIdentifier({ operation }: ScriptedRequest, field: string): boolean {
    return isIdentifierName(field) || this.#addresses.has(`${operation} ${field}`);
  }

  /** Whether a write has returned the same number earlier, for what is another object in the twin. */
  #isReused(request: ScriptedRequest, { field, before, after }: Difference): boolean {
    const writes = this.#laterWrites.get(request.operation) ?? [];
    const earlier = writes.filter(({ id }) => id < request.id);
    return earlier.some((each) => {
      const [own, other] = [this.#twin, this.#faulty].map((run) => readField(run, each, field));
      return own?.length === 1 && other?.length === 1 && other[0] === after && own[0] !== before;
    });
  }

  /** Whether a reference is the identifier of a member of the collection that precedes its placeholder. */
  #namesOwnKind(
    { $from: [id, ...place] }: Reference,
    { operation }: ScriptedRequest,
    [part, slot]: readonly string[],
  ): boolean {
    const segments = splitPath(operation);
    const collection = segments[segments.indexOf(`{${slot}}`) - 1];
    if (part !== 'params' || collection === undefined) return false;
    const origin = splitPath(this.#requests.get(id)?.operation ?? '');
    const [field = 'id', parent] = place
      .slice(1)
      .filter((key) => typeof key === 'string')
      .reverse();
    // The `user_id` of a category belongs to another collection.
    const isOwn = splitWords(field).length === 1 || field === slot;
    return isOwn && (parent ?? origin.findLast((each) => !each.startsWith('{'))) === collection;
  }
}

function getAnswer({ exchanges }: Run, { id }: ScriptedRequest): ApiAnswer | undefined {
  return exchanges.get(id)?.answers[0];
}

function readField(run: Run, request: ScriptedRequest, field: string): Json[] {
  const answer = getAnswer(run, request);
  return answer === undefined ? [] : listValues(answer, field);
}

function splitPath(operation: string): string[] {
  return operation.split(/[ ?]/u)[1]?.split('/').filter(Boolean) ?? [];
}

function toWholeNumber(value: unknown): bigint | undefined {
  const { text, numbers } = splitNumbers(value);
  return text === '#' ? numbers[0] : undefined;
}

/**
 * Whether a field has a new highest number both without the fault (`before`) and with it (`after`), and the latter
 * is higher. `earlier` has the values that it had before the fault. The number may be part of a text, such as a link.
 */
export function hasSkippedAhead({ before, after }: Difference, earlier: readonly Json[]): boolean {
  const [expected, actual] = [splitNumbers(before), splitNumbers(after)];
  if (expected.text === undefined || expected.text !== actual.text) return false;
  const at = expected.numbers.findIndex((number, each) => number !== actual.numbers[each]);
  const next = expected.numbers[at];
  if (next === undefined || (actual.numbers[at] ?? 0n) < next) return false;
  return earlier.every((value) => (splitNumbers(value).numbers[at] ?? -1n) < next);
}

/** Lists the numbers in which two values of the same form differ. */
function listPairs({ before, after }: Difference): Pair[] {
  const others = splitNumbers(after).numbers;
  return splitNumbers(before)
    .numbers.map((own, at): Pair => [own, others[at] ?? own])
    .filter(([own, other]) => own !== other);
}

interface Numbered {
  /** The value without its numbers. Undefined unless it is a text or a whole number. */
  readonly text: string | undefined;
  readonly numbers: readonly bigint[];
}

const digits = /\d+/gu;

function splitNumbers(value: unknown): Numbered {
  const isCount = typeof value === 'number' && Number.isSafeInteger(value) && value >= 0;
  if (!isCount && typeof value !== 'string') return { text: undefined, numbers: [] };
  const text = String(value);
  return { text: text.replaceAll(digits, '#'), numbers: (text.match(digits) ?? []).map(BigInt) };
}
