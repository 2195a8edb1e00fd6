/** The share of a full window that comes after its moment. Causes come before it. */
const laterShare = 0.2;

/** Keeps the items around one moment of a stream, in bounded memory. */
export class Nearest<Item> {
  /** How many items it has dropped or refused. */
  omitted = 0;
  readonly #limit: number;
  readonly #ring: Item[] = [];
  #added = 0;
  #later = 0;

  constructor(limit: number) {
    this.#limit = limit;
  }

  /** Items must come in order. One that is not wanted is never created. */
  add(isAfterMoment: boolean, create: () => Item): Item | undefined {
    const isFull = this.#added >= this.#limit;
    if (isFull) this.omitted++;
    if (isAfterMoment && ++this.#later > laterShare * this.#limit && isFull) return undefined;
    const item = create();
    this.#ring[this.#added++ % this.#limit] = item;
    return item;
  }

  list(): Item[] {
    const oldest = this.#added % this.#limit;
    return [...this.#ring.slice(oldest), ...this.#ring.slice(0, oldest)];
  }
}
