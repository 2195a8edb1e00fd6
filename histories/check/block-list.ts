const blockLength = 16_384;

/**
 * Collects very many items. An array would leave each of its outgrown copies to the next full garbage
 * collection, and together they are twice its size.
 */
export class BlockList<Item> {
  private full: Item[][] = [];
  private last: Item[] = [];

  push(item: Item): void {
    if (this.last.push(item) < blockLength) return;
    this.full.push(this.last);
    this.last = new Array<Item>();
  }

  /** Returns the items as one array, and empties the list. */
  takeAll(): Item[] {
    const blocks = [...this.full, this.last];
    this.full = [];
    this.last = [];
    return new Array<Item>().concat(...blocks);
  }
}
