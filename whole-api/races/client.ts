// Sends the requests of races. Each execution has a scope, with its own names and its own answers.
import type { ApiAnswer, ApiDriver, ApiRequest } from '../../core/api/description.ts';
import type { RaceRequest, Reference } from '../../core/api/script.ts';
import type { Node } from '../../core/cluster/cluster.ts';
import { worldTraits } from '../../core/cluster/world-traits.ts';
import type { Json } from '../../core/json.ts';
import type { RunContext } from '../../runner/run-context.ts';
import {
  type Exchange,
  followReference,
  isReference,
  listReferences,
} from '../observations/transcript.ts';
import { Reader } from '../perform/reader.ts';
import type { Requester } from '../perform/requester.ts';
import { formatTag, isFresh, mapLeaves, removeForeign, removeTags } from './names.ts';

/** A racing request may wait for a lock, or for a database to break a deadlock, which is no hang. */
const minRaceTimeoutMs = { virtual: 60_000, real: 10_000 };

export class RaceClient implements Disposable {
  readonly run: RunContext;
  readonly node: Node;
  readonly driver: ApiDriver;
  readonly reader: Reader;
  readonly hasVirtualTime: boolean;
  /** It sends one request at a time, with the run's timeout. */
  readonly serial: Requester;
  /** One for each request of a pair. */
  readonly racing: readonly [Requester, Requester];
  requestCount = 0;
  #scopeCount = 0;

  constructor(run: RunContext, driver: ApiDriver, node: Node, requester: Requester) {
    const { world, timeoutMs } = run.test.plan;
    this.run = run;
    this.node = node;
    this.driver = driver;
    this.reader = new Reader(run, requester, () => node);
    this.hasVirtualTime = worldTraits[world].hasVirtualTime;
    this.serial = requester;
    const longMs = Math.max(timeoutMs, minRaceTimeoutMs[this.hasVirtualTime ? 'virtual' : 'real']);
    this.racing = [requester.fork(longMs), requester.fork(longMs)];
  }

  openScope(): Scope {
    return new Scope(this, formatTag(++this.#scopeCount));
  }

  [Symbol.dispose](): void {
    for (const each of this.racing) each.disconnect();
  }
}

export class Scope {
  readonly #client: RaceClient;
  readonly #tag: string;
  /** By the ID of a request, its latest answer, which still has the tag. */
  readonly #sent = new Map<
    number,
    { readonly request: ApiRequest; readonly answers: [ApiAnswer] }
  >();

  constructor(client: RaceClient, tag: string) {
    this.#client = client;
    this.#tag = tag;
  }

  /** Resolves with the answer without any tags, or with undefined if the request refers to a missing answer. */
  async send(
    { id, kind, operation, args }: RaceRequest,
    requester = this.#client.serial,
  ): Promise<ApiAnswer | undefined> {
    if (listReferences(args).some((each) => this.follow(each) === undefined)) return undefined;
    const request = { operation, args: mapLeaves(args, (leaf) => this.#fill(leaf)) };
    this.#client.requestCount++;
    const role = kind === 'write' ? 'write' : 'read';
    const whole = await requester.send(this.#client.node, { ...request, id }, role);
    const answer = { ...whole, body: removeForeign(whole.body, this.#tag) };
    this.#sent.set(id, { request, answers: [answer] });
    // A tag of another execution that remains shows an object which all of them share.
    const text = JSON.stringify(answer).replaceAll(new RegExp(this.#tag, 'gi'), '');
    return JSON.parse(text) as ApiAnswer;
  }

  follow(reference: Reference): string | number | undefined {
    return followReference(reference, this.#sent);
  }

  /** Returns the name without its tag if a value is one of this scope's fresh names. */
  findFreshName(value: string): string | undefined {
    const name = removeTags(value);
    return value === `${name}${this.#tag}` ? name : undefined;
  }

  /** Whether the answer to a request has mentioned one of this scope's names. */
  isNamedIn({ id }: RaceRequest): boolean {
    return JSON.stringify(this.#sent.get(id)?.answers ?? []).includes(this.#tag);
  }

  /** Only the commands keep their tags, because a service may refuse a name of one letter. */
  listExchanges(): Map<number, Exchange> {
    const { driver } = this.#client;
    return new Map(
      this.#sent.entries().map(([id, { request, answers }]) => {
        const text = removeTags(driver.format(request));
        return [id, { text, command: driver.toCommand(request), answers }];
      }),
    );
  }

  #fill(leaf: Json): Json {
    if (isReference(leaf)) return this.follow(leaf) ?? null;
    return isFresh(leaf) ? `${leaf.$fresh}${this.#tag}` : leaf;
  }
}
