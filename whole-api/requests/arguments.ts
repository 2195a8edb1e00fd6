// Draws the arguments of requests, and learns from the answers which choices a service accepts.
//
// Each decision, such as a value or the presence of a field, has a record of how often its options were
// accepted. Most refusals count against all decisions of a request, but only a wrong one keeps failing. A
// refusal that names a field counts mostly against that one. Nothing here knows a service or an operation.
import {
  type ApiAnswer,
  type ApiOperation,
  type Choice,
  type Leaf,
  type List,
  type Shape,
  isAccepted,
} from '../../core/api/description.ts';
import type { Json } from '../../core/json.ts';
import type { Rng } from '../../core/math/rng.ts';
import { type KnownValue, type KnownValues, type Label, estimateRelation } from './known-values.ts';
import { Refusal } from './refusal.ts';
import { type Option, listLiterals, longerTexts } from './literals.ts';

/** A plain request takes only this many values of a pool. */
const plainValues = 4;
/** This share of the reads names one of the last few values that writes have named. */
const recentShare = 0.3;
const recentValues = 2;
/** As a lifetime, it outlasts a long pause even in milliseconds. */
const largeInteger = 100_000;
/** The records that a request may nest, apart from those that it must. */
const maxDepth = 6;
/** The parts that a request may have, apart from those that it must, and the limit for those. */
const maxParts = { optional: 200, required: 5000 };
/** The weight of all whole examples, once they have been tried, beside that of an option. */
const examplePrior = 0.25;
/** The share of the blame that the other decisions get if a refusal names a field, which may be by chance. */
const sharedBlame = 0.1;
/** The probability of an optional field whose absence a refusal has named. */
const demandedPrior = 0.95;
/** How much an operation that was never accepted prefers the identifiers that others have found in its collection. */
const provenFactor = 30;

/** The weight of the entity tags that answers have had, for `If-Match`. */
const entityTagPrior = 8;

interface Score {
  accepted: number;
  tried: number;
}

/** A place in the arguments of an operation. */
interface Place extends Label {
  readonly slot: string;
  readonly path: readonly (string | number)[];
}

/** A value that was drawn for a leaf. */
export interface DrawnLeaf {
  readonly place: Place;
  readonly shape: Leaf;
  readonly literal?: Json;
  readonly known?: KnownValue;
  /** For an identifier in a URL: its collection, and the key of its option. */
  readonly origin?: string | undefined;
  /** Whether later requests must not prefer it, although it is the newest. */
  readonly isRare?: boolean;
}

/** A field of a record, with the scores of the decisions about it and its value. */
interface DrawnField {
  readonly place: Place;
  readonly isPresent: boolean;
  readonly scores: readonly Score[];
}

/** A parameter that names the object of a request. */
interface Identifier {
  readonly score: Score;
  /** Whether another operation has accepted such a value in the same collection. */
  readonly isProven: boolean;
}

export interface Draft {
  readonly operation: ApiOperation;
  readonly args: Json;
  readonly scores: readonly Score[];
  readonly identifiers: readonly Identifier[];
  readonly leaves: readonly DrawnLeaf[];
  readonly fields: readonly DrawnField[];
  /** Whether it needs the identifier of an object that does not exist yet. */
  readonly isPremature: boolean;
}

interface Drawing {
  readonly operation: ApiOperation;
  /** The probability of an optional field. At 0, the request is plain: short lists and the commonest values. */
  readonly fullness: number;
  readonly scores: Score[];
  readonly identifiers: Identifier[];
  readonly leaves: DrawnLeaf[];
  readonly fields: DrawnField[];
  /** The number of shapes that have been drawn. */
  parts: number;
  isPremature: boolean;
}

export class ArgumentSource {
  readonly #rng: Rng;
  readonly #known: KnownValues;
  /** Whether a record's only nested record is always present. A service that crashes without it would end every run. */
  readonly #isThorough: boolean;
  /** The known values that writes have named, the newest last. */
  readonly #written: KnownValue[] = [];
  readonly #scores = new Map<string, Map<string, Score>>();
  /** The origins of the identifiers that any operation has accepted. */
  readonly #proven = new Set<string>();
  /** The slots of the optional fields whose absence a refusal has named. */
  readonly #demanded = new Set<string>();
  /** By slot, the values that refusals have quoted when they named it. */
  readonly #suggested = new Map<string, readonly string[]>();

  constructor(rng: Rng, known: KnownValues) {
    this.#rng = rng;
    this.#known = known;
    this.#isThorough = rng.float() < 2 / 3;
  }

  draw(operation: ApiOperation, fullness: number): Draft {
    const drawing: Drawing = {
      operation,
      fullness,
      scores: [],
      identifiers: [],
      leaves: [],
      fields: [],
      parts: 0,
      isPremature: false,
    };
    const args = this.#drawShape(
      operation.shape,
      { slot: operation.name, name: '', path: [] },
      drawing,
    );
    return { ...drawing, args };
  }

  learn(draft: Draft, answer: ApiAnswer): void {
    const { operation, scores, identifiers, leaves } = draft;
    const wasAccepted = isAccepted(answer);
    // A guessed identifier explains a 404. A value that shared the blame by chance would hardly be drawn again.
    const guesses = listGuesses(identifiers);
    const isMissing = answer.status === 404 && guesses.length > 0;
    // A command language has positions, and its fields' names mean nothing to the service.
    const isExplained = !wasAccepted && !isMissing && operation.path.length > 0;
    const named = isExplained ? this.#heed(draft, new Refusal(answer)) : [];
    // A service that names a field has found the request's object.
    const cleared = named.length === 0 ? [] : identifiers.map(({ score }) => score);
    for (const score of new Set(isMissing ? guesses : scores)) {
      if (cleared.includes(score) && !named.includes(score)) continue;
      score.tried += named.length === 0 || named.includes(score) ? 1 : sharedBlame;
      score.accepted += Number(wasAccepted);
    }
    for (const { place, literal, known, origin, isRare = false } of leaves) {
      if (wasAccepted && origin !== undefined) this.#proven.add(origin);
      if (known !== undefined && named.length === 0)
        known.refusals = wasAccepted ? 0 : known.refusals + 1;
      if (!wasAccepted || operation.isRead) continue;
      const value = known !== undefined && known.reference === undefined ? known.value : literal;
      if (typeof value === 'string' || typeof value === 'number')
        this.#known.addLiteral(place.name, value);
      if (typeof literal === 'string' && literal !== '' && !isRare)
        this.#known.addSent(operation, place, literal);
    }
  }

  /** Follows a refusal in later requests, and returns the scores of the fields that it names. */
  #heed({ fields, leaves, args }: Draft, refusal: Refusal): Score[] {
    // The first level has the parts of a request, such as its body.
    const named = fields.filter(({ place }) => place.path.length > 1 && refusal.names(place.name));
    for (const { place, isPresent } of named) if (!isPresent) this.#demanded.add(place.slot);
    const sent = JSON.stringify(args);
    const values = refusal.values.filter((value) => !sent.includes(JSON.stringify(value)));
    for (const { place, shape } of leaves) {
      if (shape.type === 'string' && refusal.names(place.name))
        this.#suggested.getOrInsert(place.slot, [...values, ...longerTexts]);
    }
    return named.flatMap(({ scores }) => scores);
  }

  /** Returns a request with a large value for one of its numbers, or undefined if it has none. */
  enlarge(draft: Draft): Draft | undefined {
    const numbers = draft.leaves.filter(
      ({ place, shape, known }) =>
        shape.type === 'integer' && known === undefined && place.path[0] !== 'params',
    );
    if (numbers.length === 0) return undefined;
    const { place, shape } = this.#rng.pick(numbers);
    const value = Math.min(largeInteger, shape.max ?? Infinity);
    return {
      ...draft,
      args: replaceAt(
        draft.args,
        place.path,
        shape.encoding === 'decimal' ? String(Math.floor(value)) : Math.floor(value),
      ),
      scores: [],
    };
  }

  /** Lists an accepted request once with each value that one of its leaves has never had. A refusal then blames that value alone. */
  listVariations(draft: Draft, { place, shape }: DrawnLeaf): Draft[] {
    return listLiterals(shape)
      .filter(({ key }) => this.#getScore(place.slot, key).accepted === 0)
      .map(({ key, value }) => ({
        ...draft,
        args: replaceAt(draft.args, place.path, value),
        scores: [this.#getScore(place.slot, key)],
        identifiers: [],
        fields: [],
        leaves: [{ place, shape, literal: value, isRare: true }],
      }));
  }

  #drawShape(shape: Shape, place: Place, drawing: Drawing): Json {
    const { slot, path } = place;
    // A schema may require itself.
    if (path.length > 3 * maxDepth || drawing.parts++ > maxParts.required) return null;
    switch (shape.kind) {
      case 'constant':
        return this.#choose(slot, toEqualOptions(shape.values), drawing).value;
      case 'leaf':
        return this.#drawLeaf(shape, place, drawing);
      case 'choice':
        return this.#drawChoice(shape, place, drawing);
      case 'list':
        return this.#drawList(shape, place, drawing);
      case 'record':
        return this.#drawRecord(shape, place, drawing);
    }
  }

  #drawChoice(
    { options, examples = [], isNullable }: Choice,
    place: Place,
    drawing: Drawing,
  ): Json {
    const { slot, path } = place;
    if (slot.length > 1000 || (isNullable === true && isLarge(path, drawing))) return null;
    const wholes = examples.map((example, at): Option<Shape> => ({
      key: `example ${at}`,
      value: { kind: 'constant', values: [example] },
      prior: examplePrior / examples.length,
    }));
    const untried = wholes.find(({ key }) => this.#getScore(slot, key).tried === 0);
    const all = [...toEqualOptions(options), ...wholes];
    const flat = all.filter(({ value: { kind } }) => kind === 'leaf' || kind === 'constant');
    const allowed = isLarge(path, drawing) && flat.length > 0 ? flat : all;
    const { key, value } = this.#choose(slot, untried === undefined ? allowed : [untried], drawing);
    return this.#drawShape(value, { ...place, slot: `${slot}|${key}` }, drawing);
  }

  #drawList(shape: List, place: Place, drawing: Drawing): Json {
    const { item, leading = [], minItems, maxItems = Infinity } = shape;
    const { slot, path } = place;
    const usual = drawing.fullness === 0 ? [0, 1] : [1, 5, 2, 1];
    const priors = isLarge(path.slice(1), drawing) ? [1] : usual;
    const lengths = priors.map((prior, at) => ({
      key: String(at),
      value: Math.min(maxItems, Math.max(at, minItems)),
      prior,
    }));
    const { value: length } = this.#choose(`${slot}#`, lengths, drawing);
    return Array.from({ length }, (_, at) => {
      const own = { slot: `${slot}[${at < leading.length ? at : ''}]`, path: [...path, at] };
      return this.#drawShape(leading[at] ?? item, { ...place, ...own }, drawing);
    });
  }

  #drawRecord(
    { fields: declared }: Shape & { kind: 'record' },
    { slot, path }: Place,
    drawing: Drawing,
  ): Json {
    const fields = declared.filter(({ presence }) => presence !== 'never');
    const record: Record<string, Json> = {};
    // Of many optional fields, one is nearly always wrong.
    const share = Math.min(drawing.fullness, 3 / fields.length);
    const nested = fields.filter(({ shape }) => shape.kind === 'record');
    // In a command language, such a record is an option.
    const isDocument = drawing.operation.path.length > 0;
    const keepsNested =
      this.#isThorough && isDocument && nested.length === 1 && !isLarge(path, drawing);
    for (const { name, shape, presence, context } of fields) {
      const own = { slot: `${slot} ${name}`, name, context, path: [...path, name] };
      const usual = presence === 'usual' ? 0.5 + drawing.fullness / 2 : share;
      const prior = this.#demanded.has(own.slot) ? demandedPrior : usual;
      const options = [
        { key: 'present', value: true, prior: isLarge(path, drawing) ? 0 : prior },
        { key: 'absent', value: false, prior: 1 - prior },
      ];
      const isNeeded = presence === 'required' || (keepsNested && shape.kind === 'record');
      const firstScore = drawing.scores.length;
      const isPresent = isNeeded || this.#choose(`${own.slot}?`, options, drawing).value;
      const firstOfValue = drawing.scores.length;
      if (isPresent) record[name] = this.#drawShape(shape, own, drawing);
      // A field that was demanded is not wrong for being present.
      const from = isPresent && this.#demanded.has(own.slot) ? firstOfValue : firstScore;
      drawing.fields.push({ place: own, isPresent, scores: drawing.scores.slice(from) });
    }
    for (const { name, lengthOf = '' } of fields) {
      const list = record[lengthOf];
      if (Array.isArray(list)) record[name] = list.length;
    }
    return record;
  }

  #drawLeaf(shape: Leaf, place: Place, drawing: Drawing): Json {
    const { operation } = drawing;
    const examples = [...(shape.examples ?? []), ...(this.#suggested.get(place.slot) ?? [])];
    const count = drawing.fullness === 0 ? examples.length + plainValues : undefined;
    const literals = listLiterals({ ...shape, examples }).slice(0, count);
    const hasBeenAccepted = ({ key }: { key: string }): boolean =>
      this.#getScore(place.slot, key).accepted > 0;
    const refused = literals.filter(
      (each) => !hasBeenAccepted(each) && this.#getScore(place.slot, each.key).tried > 0,
    );
    // A field that refuses most values takes the words of a language, of which none is rare.
    const isSelective = shape.type === 'word' && 2 * refused.length > literals.length;
    const options: Option<Json | readonly KnownValue[]>[] = literals.map((each) =>
      isSelective && hasBeenAccepted(each) ? { ...each, prior: Math.max(each.prior, 0.4) } : each,
    );
    for (const source of shape.type === 'boolean' ? [] : this.#known.list()) {
      const values = source.values.filter(({ value }) => fits(value, shape));
      const isTag = source.words.join('') === 'etag';
      const relation =
        shape.isEntityTag === true
          ? entityTagPrior * Number(isTag)
          : estimateRelation(place, operation, source);
      // The names may mislead, so an identifier in a URL sometimes comes from any answer.
      const guess = shape.type === 'name' && !source.isSent ? 0.02 : 0;
      const prior = Math.max(relation, hasBeenAccepted(source) ? 1 : guess);
      const isAlive = values.some(({ refusals }) => refusals < 3);
      if (values.length > 0 && prior > 0)
        options.push({ key: source.key, value: values, prior: isAlive ? prior : prior / 20 });
    }
    const isIdentifier = place.path[0] === 'params';
    const getOrigin = (key: string): string | undefined =>
      isIdentifier && place.context !== undefined ? `${place.context} ${key}` : undefined;
    const isProven = (key: string): boolean => this.#proven.has(getOrigin(key) ?? '');
    const weighed = options.some(hasBeenAccepted)
      ? options
      : options.map((each) =>
          isProven(each.key) ? { ...each, prior: provenFactor * each.prior } : each,
        );
    const chosen = this.#choose(place.slot, weighed, drawing);
    const origin = getOrigin(chosen.key);
    if (isIdentifier)
      drawing.identifiers.push({
        score: this.#getScore(place.slot, chosen.key),
        isProven: isProven(chosen.key),
      });
    if (literals.some(({ key }) => key === chosen.key)) {
      const triedLiterals = literals.reduce(
        (sum, { key }) => sum + this.#getScore(place.slot, key).tried,
        0,
      );
      // The refusals may have had another cause, such as a missing parent, so some attempts continue.
      const isFutile = shape.type === 'name' && !literals.some(hasBeenAccepted);
      drawing.isPremature ||= isFutile && this.#rng.float() > 0.2 + 3 / triedLiterals;
      drawing.leaves.push({ place, shape, literal: chosen.value as Json, origin });
      return chosen.value as Json;
    }
    const known = this.#pickKnown(chosen.value as readonly KnownValue[], operation.isRead);
    if (!operation.isRead) this.#written.push(known);
    drawing.leaves.push({ place, shape, known, origin });
    return known.reference ?? known.value;
  }

  /** A write prefers the newest object that still exists. Reads must cover all of them. */
  #pickKnown(values: readonly KnownValue[], isRead: boolean): KnownValue {
    // A crash or a power loss harms the objects of the last writes.
    const recent = this.#written.slice(-recentValues).filter((each) => values.includes(each));
    if (isRead && recent.length > 0 && this.#rng.float() < recentShare)
      return this.#rng.pick(recent);
    return pickWeighted(
      values,
      ({ refusals }, at) => 0.3 ** Math.min(refusals, 4) / (isRead ? 1 : values.length - at),
      this.#rng,
    );
  }

  #choose<Value>(slot: string, options: readonly Option<Value>[], drawing: Drawing): Option<Value> {
    const weigh = ({ key, prior }: Option<Value>): number => {
      const { accepted, tried } = this.#getScore(slot, key);
      return prior * ((accepted + 0.5) / (tried + 1)) ** 2;
    };
    const chosen = pickWeighted(options, weigh, this.#rng);
    drawing.scores.push(this.#getScore(slot, chosen.key));
    return chosen;
  }

  #getScore(slot: string, key: string): Score {
    const scores = this.#scores.get(slot) ?? new Map<string, Score>();
    const score = scores.get(key) ?? { accepted: 0, tried: 0 };
    this.#scores.set(slot, scores.set(key, score));
    return score;
  }
}

function listGuesses(identifiers: readonly Identifier[]): Score[] {
  const unknown = identifiers.filter(({ score }) => score.accepted === 0);
  const wild = unknown.filter(({ isProven }) => !isProven);
  return (wild.length > 0 ? wild : unknown).map(({ score }) => score);
}

/** Whether a request must end as soon as its shapes allow. */
function isLarge(path: Place['path'], { parts }: Drawing): boolean {
  return path.length >= maxDepth || parts > maxParts.optional;
}

function toEqualOptions<Value>(values: readonly Value[]): Option<Value>[] {
  return values.map((value, at) => ({ key: String(at), value, prior: 1 }));
}

function fits(value: string | number, { type, encoding }: Leaf): boolean {
  if (type === 'name') return true;
  if (encoding === 'decimal') return /^\d+$/.test(String(value));
  return (typeof value === 'number') === (type === 'integer' || type === 'number');
}

export function replaceAt(
  tree: Json | undefined,
  [key, ...rest]: Place['path'],
  value: Json,
): Json {
  if (key === undefined || typeof tree !== 'object' || tree === null) return value;
  if (Array.isArray(tree))
    return (tree as readonly Json[]).map((item, at) =>
      at === key ? replaceAt(item, rest, value) : item,
    );
  const fields = tree as Readonly<Record<string, Json>>;
  return { ...fields, [key]: replaceAt(fields[key], rest, value) };
}

export function pickWeighted<Item>(
  items: readonly Item[],
  weigh: (item: Item, at: number) => number,
  rng: Rng,
): Item {
  const weights = items.map(weigh);
  let left = rng.float() * weights.reduce((sum, weight) => sum + weight, 0);
  return items.find((_, at) => (left -= weights[at] ?? 0) < 0) ?? rng.pick(items);
}
