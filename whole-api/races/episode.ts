// Generates an episode: a few writes that create new objects and change them. Races take their requests from it.
import {
  type ApiOperation,
  type ApiRequest,
  getParams,
  isAccepted,
} from '../../core/api/description.ts';
import type { RaceRequest, Reference } from '../../core/api/script.ts';
import { type Json, isObject } from '../../core/json.ts';
import type { Rng } from '../../core/math/rng.ts';
import { isReference, listReferences } from '../observations/transcript.ts';
import { splitWords } from '../requests/known-values.ts';
import { isInventedName } from '../requests/literals.ts';
import { type RequestSource, type Send, isDeletion } from '../requests/requests.ts';
import type { RaceClient, Scope } from './client.ts';
import { isFresh, mapLeaves, withParams } from './names.ts';

export interface Episode {
  /** The accepted writes and lookups, in their order. */
  readonly steps: readonly RaceRequest[];
  /** Some reads of each operation, which were not sent. */
  readonly reads: readonly ApiRequest[];
  /** The operations that were accepted only at the end of their workflow. Few episodes have them. */
  readonly rare?: ReadonlySet<string>;
}

export interface EpisodeOptions {
  readonly client: RaceClient;
  readonly source: RequestSource;
  readonly operations: readonly ApiOperation[];
  /** The writes that the episode should have, the most wanted first. */
  readonly wanted: readonly ApiOperation[];
  /** The placeholders, each after its operation, that have accepted a fresh name. Each episode adds to them. */
  readonly freshSlots: Set<string>;
  readonly rng: Rng;
}

/** Fewer writes seldom reach a state that needs several steps, and more make few new pairs. */
const maxWrites = 14;
const maxTurns = 40;
/** An operation that is hopeless here would otherwise cost nine requests in every episode. */
const maxRetries = 2;
/** A wanted write that is refused is tried again as the last of so many. */
const workflowLength = 3;
/** How often a request takes the names of an earlier one. With 1, no two objects would be siblings. */
const inheritedShares = [0.9, 0.9, 0.5];

/** Resolves with undefined if a request gets no answer. */
export async function generateEpisode(options: EpisodeOptions): Promise<Episode | undefined> {
  const { client, source, wanted, rng } = options;
  const writer = new EpisodeWriter(options);
  await source.forgetObjects(writer.send);
  const writes = options.operations.filter(({ isRead }) => !isRead);
  const queue = [...wanted];
  const rare = new Set<string>();
  for (let turn = 0; turn < maxTurns && writer.countWrites() < maxWrites; turn++) {
    if (writer.hasMetSilence || client.reader.isOver()) break;
    // The source's own choice creates the objects that the wanted writes need.
    const isDirected = writer.countWrites() > 0 && rng.float() < 0.6;
    const operation = isDirected ? queue.shift() : undefined;
    if (await source.write(writer.send, operation, maxRetries)) continue;
    if (operation === undefined) continue;
    // Descriptions list the steps of a workflow in their order, such as those of an upload in parts. Their examples
    // fit each other, as a checksum fits a content, and other values would not.
    const at = writes.indexOf(operation);
    for (const each of writes.slice(Math.max(0, at + 1 - workflowLength), at))
      if (!isDeletion(each)) await source.writeExample(writer.send, each, maxRetries);
    if (await source.writeExample(writer.send, operation, maxRetries)) rare.add(operation.name);
  }
  if (writer.hasMetSilence) return undefined;
  const reads = source.drawReads().map((read) => ({ ...read, args: writer.rename(read) }));
  return { steps: writer.steps, reads, rare };
}

function isEntityTag({ $from: path }: Reference): boolean {
  return path.at(-1) === 'etag';
}

class EpisodeWriter {
  readonly steps: RaceRequest[] = [];
  hasMetSilence = false;
  readonly #scope: Scope;
  readonly #rng: Rng;
  readonly #inheritedShare: number;
  readonly #reads: ReadonlySet<string>;
  /** An object that the description names is shared by all executions. */
  readonly #fixedNames: ReadonlySet<string>;
  /** By the name of a field and its value, the first reference to it. */
  readonly #references = new Map<string, Reference>();
  /** By its words, the latest field such as `uploadId` with which a write has named a new object. */
  readonly #identifiers = new Map<string, Reference>();
  readonly #answers: string[] = [];
  readonly #freshSlots: Set<string>;
  #nextId = 1;

  constructor({ client, operations, freshSlots, rng }: EpisodeOptions) {
    this.#freshSlots = freshSlots;
    this.#scope = client.openScope();
    this.#rng = rng;
    this.#inheritedShare = rng.pick(inheritedShares);
    this.#reads = new Set(operations.filter(({ isRead }) => isRead).map(({ name }) => name));
    this.#fixedNames = new Set(operations.flatMap(({ path }) => path));
  }

  countWrites(): number {
    return this.steps.filter(({ kind }) => kind === 'write').length;
  }

  readonly send: Send = async ({ operation, args }) => {
    const kind = this.#reads.has(operation) ? 'lookup' : 'write';
    const id = this.#nextId++;
    const request = {
      kind,
      id,
      operation,
      args: this.#inherit(this.rename({ operation, args: this.#identify(args) })),
    } as const;
    const answer = (await this.#scope.send(request)) ?? { status: 404, body: null };
    if (isAccepted(answer)) {
      this.steps.push(request);
      for (const [slot, value] of Object.entries(getParams(request)))
        if (isFresh(value)) this.#freshSlots.add(`${operation} ${slot}`);
      if (kind === 'write') this.#noteIdentifiers(id, answer.body);
      this.#answers.push(JSON.stringify(answer));
    }
    this.hasMetSilence ||= answer.status === 0;
    return { id, answer };
  };

  /** Makes the invented names fresh, and gives each object one name, so that pairs can be found by their names. */
  rename({ operation, args }: ApiRequest): Json {
    return mapLeaves(args, (leaf, [part, slot]) => {
      if (typeof leaf === 'string')
        return isInventedName(leaf, part === 'params') ? { $fresh: leaf } : leaf;
      if (!isReference(leaf) || isEntityTag(leaf)) return leaf;
      if (this.#identifiers.get(splitWords(slot ?? '').join()) === leaf) return leaf;
      const value = String(this.#scope.follow(leaf));
      // Where any name will do, another object's identifier would only lengthen the prefix.
      const isNeedless =
        part === 'params' &&
        (this.#fixedNames.has(value) || this.#freshSlots.has(`${operation} ${slot}`));
      const name = this.#scope.findFreshName(value) ?? (isNeedless ? 'a' : undefined);
      if (name !== undefined) return { $fresh: name };
      // Objects of different kinds may have the same number.
      if (/^\d+$/.test(value)) return leaf;
      return this.#references.getOrInsert(`${leaf.$from.at(-1)} ${value}`, leaf);
    });
  }

  #noteIdentifiers(id: number, body: Json): void {
    for (const [field, value] of Object.entries(isObject(body) ? body : {})) {
      const words = splitWords(field);
      if (words.length < 2 || words.at(-1) !== 'id' || typeof value !== 'string') continue;
      if (value !== '' && !this.#answers.some((each) => each.includes(value)))
        this.#identifiers.set(words.join(), { $from: [id, 'body', field] });
    }
  }

  /**
   * Gives a placeholder the identifier of the same name. The source may have given that up, because it is refused
   * unless the other placeholders name the same object too.
   */
  #identify(args: Json): Json {
    const slots = Object.keys(getParams({ args }));
    const known = slots.map(
      (slot) => [slot, this.#identifiers.get(splitWords(slot).join())] as const,
    );
    return withParams(args, Object.fromEntries(known));
  }

  /** Requests must meet at one object, so their names mostly come from the one that they refer to, or from the latest. */
  #inherit(args: Json): Json {
    const params = getParams({ args });
    const identifiers = new Set(this.#identifiers.values());
    const reference =
      listReferences(args).find(isEntityTag) ??
      listReferences(params).find((each) => identifiers.has(each)) ??
      listReferences(params)[0];
    const source = this.steps.find(({ id }) => id === reference?.$from[0]);
    const model =
      source ??
      this.steps.findLast((step) => Object.keys(getParams(step)).some((slot) => slot in params));
    const inherited = Object.entries(model === undefined ? {} : getParams(model)).filter(
      ([slot, value]) =>
        isFresh(value) &&
        (source === undefined
          ? isFresh(params[slot]) && this.#rng.float() < this.#inheritedShare
          : params[slot] !== reference),
    );
    return withParams(args, Object.fromEntries(inherited));
  }
}
