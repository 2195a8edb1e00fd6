// Chooses the requests of one run. It learns only within that run, so that a seed needs nothing else to repeat.
import {
  type ApiAnswer,
  type ApiOperation,
  type ApiRequest,
  getParams,
  isAccepted,
} from '../../core/api/description.ts';
import type { Rng } from '../../core/math/rng.ts';
import {
  ArgumentSource,
  type Draft,
  type DrawnLeaf,
  pickWeighted,
  replaceAt,
} from './arguments.ts';
import { KnownValues } from './known-values.ts';
import { isInventedName } from './literals.ts';
import { listsParentOf, selectLookups } from './lookups.ts';

/** Sends a request, and resolves with its ID and its answer. */
export type Send = (
  request: ApiRequest,
) => Promise<{ readonly id: number; readonly answer: ApiAnswer }>;

/** A run that spreads over more writes than this seldom combines the few that a bug needs. */
const maxWritesInFocus = 20;
/** With fewer, one operation that is always refused would decide a run. */
const minWritesInFocus = 5;
/** The share of accepted writes that are repeated with another value. */
const variedShare = 0.2;
const maxReads = 120;
/** More would overwrite much of what a round has written. */
const maxLargeWrites = 6;
const usualRetries = 8;
/** The other conditional writes have a tag that may be old. */
const currentTagShare = 0.8;
/** Enough to meet the few ways in which a read names its object. */
const drawsPerRead = 6;

export interface RequestOptions {
  /** Whether no operation of the run's groups is favored. Default: false. */
  readonly isEven?: boolean;
  /** Runs with consecutive turns go through all groups. `all` takes them at once. Default: 0. */
  readonly turn?: number | 'all';
  /** Sends a read to whose answer later requests may refer. Default: none is sent. */
  readonly lookUp?: Send;
}

export class RequestSource {
  readonly #rng: Rng;
  readonly #known = new KnownValues();
  readonly #arguments: ArgumentSource;
  readonly #operations: readonly ApiOperation[];
  readonly #focus: readonly ApiOperation[];
  readonly #weights: Map<ApiOperation, number>;
  readonly #counts = new Map<ApiOperation, Record<'tried' | 'accepted' | 'idle', number>>();
  /** The recent share of accepted writes whose answer says that they found nothing to change. */
  #idleness = 0;
  /** The fields whose whole pool has been tried, or need not be. */
  readonly #swept = new Set<string>();
  /** The reads that have been accepted, by their text. They may find an object that was deleted since. */
  readonly #earlierReads = new Map<string, ApiRequest>();
  /** The writes whose last request got no answer. */
  readonly #silent = new Set<ApiOperation>();
  readonly #creators = new Set<ApiOperation>();
  /** The reads that were looked up since a further write operation was accepted. */
  readonly #lookedUp = new Set<ApiOperation>();
  #sendLookup: Send | undefined;

  constructor(
    operations: readonly ApiOperation[],
    rng: Rng,
    { isEven = false, turn = 0, lookUp }: RequestOptions = {},
  ) {
    this.#sendLookup = lookUp;
    this.#rng = rng;
    this.#operations = operations;
    this.#arguments = new ArgumentSource(rng, this.#known);
    const writes = operations.filter(({ isRead }) => !isRead);
    this.#focus = turn === 'all' ? writes : selectFocus(writes, rng, turn);
    this.#weights = weighWrites(writes, this.#focus, rng, isEven ? [1] : [0.05, 1, 1, 3]);
  }

  /** Lists the names of the writes of the run's groups. */
  listFocus(): string[] {
    return this.#focus.map(({ name }) => name);
  }

  /** Lists the writes of the run's groups that were never accepted, with parents first and deletions last. */
  listMissed(): ApiOperation[] {
    return this.#focus
      .filter((each) => (this.#counts.get(each)?.accepted ?? 0) === 0)
      .sort(
        (one, other) =>
          Number(isDeletion(one)) - Number(isDeletion(other)) ||
          countParents(one) - countParents(other),
      );
  }

  /** Lists the writes that have returned a new identifier, in the order of their first success. */
  listCreators(): ApiOperation[] {
    return [...this.#creators].filter((each) => !isDeletion(each));
  }

  /** How many operations the run concentrates on. */
  countFocused(): number {
    return [...this.#weights.values()].filter((weight) => weight >= 1).length;
  }

  /** Sends a write, and sometimes variations of it. Resolves with whether it was accepted. */
  async write(send: Send, wanted?: ApiOperation, maxRetries = usualRetries): Promise<boolean> {
    const first = wanted === undefined ? this.#drawWrite() : this.#arguments.draw(wanted, 0.2);
    if (first === undefined || !this.#weights.has(first.operation)) return false;
    const { operation } = first;
    let draft = first;
    // Refusals teach nothing until one request has been accepted, and a plain one has the best chance.
    for (let turn = 0; !(await this.#send(draft, send, turn > 0)); turn++) {
      const { accepted = 0 } = this.#counts.get(operation) ?? {};
      if (accepted === 0 && turn === Math.min(1, maxRetries - 1))
        await this.#lookUp(selectLookups(operation, this.#listReads()));
      draft = this.#arguments.draw(operation, 0);
      const isHopeless = draft.isPremature || !this.#weights.has(operation);
      if (accepted > 0 || turn >= maxRetries || isHopeless) return false;
    }
    await this.#vary(draft, send);
    return true;
  }

  /** Sends a write with the values of its examples, and no variation. Resolves with whether it was accepted. */
  async writeExample(send: Send, operation: ApiOperation, maxRetries: number): Promise<boolean> {
    for (let turn = 0; turn <= maxRetries && this.#weights.has(operation); turn++) {
      const draft = restoreExamples(this.#arguments.draw(operation, 0));
      if (await this.#send(draft, send, true)) return true;
    }
    return false;
  }

  /** Sends a few accepted operations with a large number. If that is a lifetime, a long pause visibly shortens it. */
  async writeLargeNumbers(send: Send): Promise<void> {
    const accepted = this.#focus.filter((each) => (this.#counts.get(each)?.accepted ?? 0) > 0);
    // Each gets two draws, because its number may be optional.
    const candidates = this.#rng.shuffle(
      [...accepted, ...accepted].filter((each) => !isDeletion(each)),
    );
    let left = maxLargeWrites;
    for (const operation of candidates) {
      const draft = this.#arguments.enlarge(this.#arguments.draw(operation, 0.8));
      if (draft !== undefined && left-- > 0) await this.#send(draft, send, true);
    }
  }

  /** Forgets the objects so far, but not what the service accepts. From now on, `lookUp` sends the lookups. */
  async forgetObjects(lookUp: Send): Promise<void> {
    this.#known.clear();
    this.#lookedUp.clear();
    this.#sendLookup = lookUp;
    await this.#lookUpGivenObjects(this.#focus);
  }

  /** Draws some reads of each operation, a plain one first, and sends none. */
  drawReads(): ApiRequest[] {
    return this.#listRelevantReads().flatMap((operation) =>
      Array.from({ length: drawsPerRead }, () => toRequest(this.#arguments.draw(operation, 0))),
    );
  }

  /** Lists one read of each operation, for a system without data. Objects that it has from the start are looked up. */
  async listFirstReads(): Promise<ApiRequest[]> {
    const reads = this.#listReads();
    await this.#lookUpGivenObjects(reads);
    return reads.map((operation) => toRequest(this.#arguments.draw(operation, 0)));
  }

  /** Sends reads of everything that the writes so far may have changed, and resolves with those worth repeating. */
  async findReads(send: Send): Promise<ApiRequest[]> {
    const operations = this.#listRelevantReads();
    const draws = Math.min(24, Math.ceil((2 * maxReads) / operations.length));
    const sent = new Set<string>();
    const found = new Map<string, ApiRequest>();
    for (const operation of operations) {
      for (let turn = 0; turn < draws; turn++) {
        const draft = this.#arguments.draw(operation, this.#rng.pick([0, 0.2, 0.5]));
        const request = toRequest(draft);
        const text = JSON.stringify(request);
        if (draft.isPremature || sent.has(text) || this.#earlierReads.has(text)) continue;
        const isFirst = sent.add(text).size === 1 || turn === 0;
        const { answer } = await send(request);
        this.#arguments.learn(draft, answer);
        if (isAccepted(answer) || (isFirst && answer.status !== 0)) found.set(text, request);
      }
    }
    for (const [text, request] of found) this.#earlierReads.set(text, request);
    return selectEvenly([...this.#earlierReads.values()].reverse(), maxReads);
  }

  #listReads(): ApiOperation[] {
    return this.#operations.filter(({ isRead }) => isRead);
  }

  /** Of a large API, only the reads that the writes so far may concern. */
  #listRelevantReads(): ApiOperation[] {
    const written = new Set(
      [...this.#counts].flatMap(([{ group }, { accepted }]) => (accepted > 0 ? group : [])),
    );
    const isRelevant = ({ group, isGeneric }: ApiOperation): boolean =>
      isGeneric === true ||
      written.has(group) ||
      !this.#operations.some((other) => other.group === group && !other.isRead);
    const all = this.#listReads();
    return all.length <= maxWritesInFocus ? all : all.filter(isRelevant);
  }

  /** Lists the collections that no write adds to, and whose objects one of these operations names. */
  async #lookUpGivenObjects(users: readonly ApiOperation[]): Promise<void> {
    const isCreatable = ({ path }: ApiOperation): boolean =>
      this.#operations.some((other) => !other.isRead && other.path.join('/') === path.join('/'));
    await this.#lookUp(
      this.#listReads().filter(
        (read) =>
          !isCreatable(read) &&
          read.path.length > 0 &&
          users.some((other) => listsParentOf(read, other)),
      ),
    );
  }

  async #lookUp(reads: readonly ApiOperation[]): Promise<void> {
    if (this.#sendLookup === undefined) return;
    for (const read of reads.filter((each) => !this.#lookedUp.has(each))) {
      this.#lookedUp.add(read);
      const draft = this.#arguments.draw(read, 0);
      const { id, answer } = await this.#sendLookup(toRequest(draft));
      this.#arguments.learn(draft, answer);
      if (isAccepted(answer)) this.#known.addAnswer(read, id, answer);
    }
  }

  #drawWrite(): Draft | undefined {
    const operations = [...this.#weights.keys()];
    const weigh = (operation: ApiOperation): number => {
      const { accepted = 0, tried = 0, idle = 0 } = this.#counts.get(operation) ?? {};
      const weight = this.#weights.get(operation) ?? 0;
      // An operation that is often refused needs more attempts, unless it seems to be hopeless.
      const effort = accepted === 0 ? 2 / (1 + tried / 6) : Math.min(2, tried / accepted);
      // A deletion is refused when nothing is left, and more attempts would keep it that way.
      if (isDeletion(operation)) return weight * Math.min(1, effort);
      if (weight === 0 || operation.isGeneric === true) return weight * effort;
      // While most writes find nothing, those that are never idle must create the objects.
      const creativity =
        accepted === 0 ? effort / 4 : (1 - idle / accepted) ** 4 / (1 + accepted / 10);
      return weight * effort + 12 * this.#idleness ** 2 * creativity;
    };
    for (let turn = 1; operations.length > 0; turn++) {
      const operation = pickWeighted(operations, weigh, this.#rng);
      const draft = this.#arguments.draw(operation, this.#rng.pick([0.2, 0.4, 0.8]));
      if (!draft.isPremature || turn > 20) return draft;
    }
    return undefined;
  }

  async #send(draft: Draft, send: Send, isRepetition = false): Promise<boolean> {
    const { operation } = draft;
    const { id, answer } = await send(await this.#addEntityTag(draft));
    const wasAccepted = isAccepted(answer);
    this.#arguments.learn(draft, answer);
    if (wasAccepted && this.#known.addAnswer(operation, id, answer)) this.#creators.add(operation);
    // It may stream or block, and each further attempt would cost a timeout. But a service may also close a
    // connection after another operation's error.
    if (answer.status === 0 && this.#silent.has(operation)) this.#weights.delete(operation);
    if (answer.status === 0) this.#silent.add(operation);
    else this.#silent.delete(operation);
    if (wasAccepted && (this.#counts.get(operation)?.accepted ?? 0) === 0) this.#lookedUp.clear();
    // Only the first success of an operation counts among its retries and variations.
    const isFirst = wasAccepted && this.#counts.get(operation)?.accepted === 0;
    if (isRepetition && !isFirst) return wasAccepted;
    const isIdle =
      wasAccepted && ['0', 'null', 'false', '[]'].includes(JSON.stringify(answer.body));
    const counts = this.#counts.get(operation) ?? { tried: 0, accepted: 0, idle: 0 };
    this.#counts.set(operation, counts);
    counts.tried++;
    counts.accepted += Number(wasAccepted);
    counts.idle += Number(isIdle);
    if (wasAccepted) this.#idleness += (Number(isIdle) - this.#idleness) / 5;
    return wasAccepted;
  }

  /** Most conditional writes first read their object, as a client does, and take its `ETag`. */
  async #addEntityTag(draft: Draft): Promise<ApiRequest> {
    const { operation, args, leaves } = draft;
    const request = toRequest(draft);
    const leaf = leaves.find(({ shape }) => shape.isEntityTag === true);
    if (leaf === undefined || this.#sendLookup === undefined) return request;
    const read = this.#listReads().find(({ path }) => path.join('/') === operation.path.join('/'));
    if (read === undefined || this.#rng.float() >= currentTagShare) return request;
    const drawn = this.#arguments.draw(read, 0).args;
    const own = Object.entries(getParams({ args })).filter(
      ([name]) => name in getParams({ args: drawn }),
    );
    const { id, answer } = await this.#sendLookup({
      operation: read.name,
      args: own.reduce(
        (all, [name, value = null]) => replaceAt(all, ['params', name], value),
        drawn,
      ),
    });
    if (!isAccepted(answer) || answer.headers?.etag === undefined) return request;
    return {
      ...request,
      args: replaceAt(args, leaf.place.path, { $from: [id, 'headers', 'etag'] }),
    };
  }

  async #vary(draft: Draft, send: Send): Promise<void> {
    for (const leaf of draft.leaves.filter(({ shape }) => shape.type === 'word')) {
      if (this.#swept.has(leaf.place.slot)) continue;
      this.#swept.add(leaf.place.slot);
      // The last value is a symbol. A field that accepts it takes any text, and has no words to find.
      const [last, ...others] = this.#arguments.listVariations(draft, leaf).reverse();
      if (last === undefined || (await this.#send(last, send, true))) continue;
      for (const other of others) await this.#send(other, send, true);
    }
    const leaves = draft.leaves.filter(
      ({ shape }) => shape.type !== 'word' && shape.type !== 'name',
    );
    if (leaves.length === 0 || this.#rng.float() >= variedShare) return;
    const variations = this.#arguments.listVariations(draft, this.#rng.pick(leaves));
    if (variations.length > 0) await this.#send(this.#rng.pick(variations), send, true);
  }
}

export function isDeletion({ name }: Pick<ApiOperation, 'name'>): boolean {
  return name.startsWith('DELETE ');
}

function countParents({ path }: ApiOperation): number {
  return path.filter((segment) => segment.includes('{}')).length;
}

/** Values that may name an object remain. No choice is scored, because the answer is not one to the drawn values. */
function restoreExamples(draft: Draft): Draft {
  const isKept = ({ place: { path }, shape, known, literal }: DrawnLeaf): boolean => {
    const mayBeName =
      known !== undefined || (typeof literal === 'string' && isInventedName(literal, false));
    const isField = path.length > 1;
    return shape.examples?.[0] === undefined || path[0] === 'params' || (isField && mayBeName);
  };
  const args = draft.leaves
    .filter((leaf) => !isKept(leaf))
    .reduce(
      (all, { place, shape }) => replaceAt(all, place.path, shape.examples?.[0] ?? null),
      draft.args,
    );
  const leaves = draft.leaves.filter(isKept);
  return { ...draft, args, leaves, scores: [], identifiers: [], fields: [] };
}

function toRequest({ operation, args }: Draft): ApiRequest {
  return { operation: operation.name, args };
}

/** Keeps the first requests of every operation. */
function selectEvenly(requests: readonly ApiRequest[], count: number): ApiRequest[] {
  return [...Map.groupBy(requests, ({ operation }) => operation).values()]
    .flatMap((same) => same.map((request, rank) => ({ request, rank })))
    .sort((one, other) => one.rank - other.rank)
    .slice(0, count)
    .map(({ request }) => request);
}

/** Returns the writes of a few groups of a large API, or all writes of a small one. */
function selectFocus(writes: readonly ApiOperation[], rng: Rng, turn: number): ApiOperation[] {
  const specific = writes.filter(({ isGeneric }) => isGeneric !== true);
  if (specific.length <= maxWritesInFocus) return rng.shuffle(specific);
  const groups = new Set([selectInTurn(specific, turn).group]);
  const listInGroups = (): ApiOperation[] => specific.filter(({ group }) => groups.has(group));
  if (rng.float() < 0.3) groups.add(rng.pick(specific).group);
  while (listInGroups().length < minWritesInFocus) groups.add(rng.pick(specific).group);
  return rng.shuffle(listInGroups()).slice(0, 2 * maxWritesInFocus);
}

/**
 * Each run favors some operations of its groups (swarm testing, Groce et al. 2012). Otherwise a deletion or a
 * compaction would always hide what the others have done.
 */
function weighWrites(
  writes: readonly ApiOperation[],
  focused: readonly ApiOperation[],
  rng: Rng,
  favors: readonly number[],
): Map<ApiOperation, number> {
  const others = writes.length - focused.length;
  return new Map(
    writes.map((operation) => {
      const isSupplier =
        !isDeletion(operation) && focused.some((each) => maySupply(operation, each));
      if (isSupplier) return [operation, 1];
      if (focused.includes(operation))
        return [operation, rng.pick(favors) * (isDeletion(operation) ? 0.25 : 1)];
      // An object may need one of another group. The groups of a command language share only their keys.
      const mayBeNeeded = operation.path.length > 0 && !isDeletion(operation);
      if (operation.isGeneric === true) return [operation, 0.05];
      return [operation, mayBeNeeded ? Math.min(0.5, focused.length / others / 4) : 0];
    }),
  );
}

/**
 * Returns an operation of the group whose turn it is. A random choice would miss some groups for dozens of
 * runs. A large group has several turns, and a tiny one has one too.
 */
function selectInTurn(operations: readonly ApiOperation[], turn: number): ApiOperation {
  const turns = [...Map.groupBy(operations, ({ group }) => group).values()]
    .flatMap((same) =>
      same
        .slice(0, Math.ceil((2 * same.length) / maxWritesInFocus))
        .map((operation, rank) => ({ operation, rank, size: same.length })),
    )
    .sort((one, other) => one.rank - other.rank || other.size - one.size);
  // The first seed of a campaign is 1.
  return turns.at((turn - 1) % turns.length)?.operation as ApiOperation;
}

/** Whether an operation may create the object in whose URL another one acts: `POST /a/{}/cards` for `/cards/{}`. */
function maySupply({ path }: ApiOperation, other: ApiOperation): boolean {
  const isNamed = path.at(-1)?.includes('{}') === true;
  if (isNamed)
    return path.length < other.path.length && path.every((each, at) => other.path[at] === each);
  return other.path.some((each, at) => each === path.at(-1) && other.path[at + 1]?.includes('{}'));
}
