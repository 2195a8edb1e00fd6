// A service of named counters. Each request is atomic, unless its behavior lets another one in between a check and its action.
import { join } from 'node:path';
import type { ApiAnswer } from '../../../core/api/description.ts';
import type { ApiDefinition } from '../../../index.ts';
import type { Machine, Program, Request } from './machine.ts';
import type { Service } from './run-service.ts';

export type CounterBehavior =
  | 'none'
  /** Two creations of one name both succeed. */
  | 'creates-twice'
  /** The same, but a creation answers 202, and so may be unfinished. */
  | 'defers'
  | 'loses-update'
  /** It loses an update, and repairs that five seconds later. */
  | 'repairs'
  /** Two resets with the same `If-Match` both succeed. */
  | 'ignores-condition'
  /** The second of two deletions gets status 500. */
  | 'fails'
  | 'crashes'
  /** Two deletions wait for each other. So do two raises, and then every request waits for them. */
  | 'deadlocks'
  /** Without any race, a raise sometimes counts twice. */
  | 'miscounts'
  /** It records whether a raise has taken long. */
  | 'measures';

interface Counter {
  value: number;
  raises: number;
  tag: string;
  isSlow?: boolean;
}

export const counterWrites = {
  create: 'PUT /counters/{name}',
  raise: 'POST /counters/{name}/raise',
  reset: 'PUT /counters/{name} #2',
  remove: 'DELETE /counters/{name}',
};

/** Fewer writes have fewer pairs, so the service has only the `kept` ones besides the creation. */
export function createCounters(
  behavior: CounterBehavior,
  kept: readonly (keyof typeof counterWrites)[],
  api: Partial<ApiDefinition> = {},
): Service {
  const description = join(import.meta.dirname, '../counters.http');
  const without = (['raise', 'reset', 'remove'] as const)
    .filter((name) => !kept.includes(name))
    .map((name) => counterWrites[name]);
  return {
    api: { description, without, ...api },
    inMemory: true,
    start: (machine) => new Counters(machine, behavior),
  };
}

class Counters implements Program {
  readonly #machine: Machine;
  readonly #behavior: CounterBehavior;
  readonly #counters = new Map<string, Counter>();
  #deletions = 0;
  #raises = 0;

  constructor(machine: Machine, behavior: CounterBehavior) {
    this.#machine = machine;
    this.#behavior = behavior;
  }

  async respond({ method, path: [, name = ''], ifMatch }: Request): Promise<ApiAnswer> {
    await this.#machine.pass('lock');
    if (this.#raises > 1) await Promise.withResolvers().promise;
    const counter = this.#counters.get(name);
    let status: number;
    if (method === 'PUT' && ifMatch === undefined) status = await this.#create(name);
    else if (counter === undefined) status = 404;
    else if (method === 'PUT') status = await this.#reset(counter, ifMatch);
    else if (method === 'POST') status = await this.#raise(counter);
    else if (method === 'DELETE') status = await this.#remove(name);
    else {
      const { value, isSlow = false, tag } = counter;
      return { status: 200, body: { value, isSlow }, headers: { etag: tag } };
    }
    return { status, body: '' };
  }

  #has(...behaviors: readonly CounterBehavior[]): boolean {
    return behaviors.includes(this.#behavior);
  }

  async #create(name: string): Promise<number> {
    if (this.#counters.has(name)) return 409;
    if (this.#has('creates-twice', 'defers')) await this.#machine.pass('stat');
    this.#counters.set(name, { value: 0, raises: 0, tag: this.#machine.drawId() });
    return this.#has('defers') ? 202 : 201;
  }

  async #reset(counter: Counter, ifMatch: string | undefined): Promise<number> {
    if (ifMatch !== '*' && ifMatch !== counter.tag) return 412;
    if (this.#has('ignores-condition')) await this.#machine.pass('stat');
    counter.value = 0;
    counter.tag = this.#machine.drawId();
    return 200;
  }

  async #raise(counter: Counter): Promise<number> {
    if (this.#has('deadlocks')) {
      this.#raises++;
      await this.#machine.pass('stat');
      if (this.#raises > 1) await Promise.withResolvers().promise;
      this.#raises--;
    }
    const { value } = counter;
    if (this.#has('loses-update', 'repairs')) await this.#machine.pass('lock');
    counter.value = value + 1;
    counter.raises++;
    if (this.#has('repairs'))
      this.#machine.clock.after(5000, () => (counter.value = counter.raises));
    if (this.#has('miscounts') && this.#machine.rng.float() < 0.03) counter.value++;
    if (this.#has('measures')) {
      const beginMs = this.#machine.nowMs();
      await this.#machine.pass('stat');
      counter.isSlow ||= this.#machine.nowMs() - beginMs > 10;
    }
    return 200;
  }

  async #remove(name: string): Promise<number> {
    this.#deletions++;
    if (this.#has('fails', 'crashes', 'deadlocks')) await this.#machine.pass('stat');
    if (this.#has('deadlocks') && this.#deletions > 1) await Promise.withResolvers().promise;
    this.#deletions--;
    if (this.#counters.delete(name)) return 204;
    return this.#has('crashes') ? this.#machine.exit(1, 'no such counter') : 500;
  }
}
