import { alignUp } from './abi.ts';

/** `SHARED_START` and `SHARED_END` of ../native/guest/guest.h, far from a guest's own mappings. */
const firstAddress = 0x2000_0000_0000;
const endAddress = 0x3f00_0000_0000;
const placementBytes = 1 << 21;

/** The addresses that the host has given to the mappings of a process. */
export class AddressRanges {
  /** Disjoint, and in ascending order. */
  #taken: readonly { readonly from: number; readonly to: number }[] = [];

  copy(): AddressRanges {
    const copy = new AddressRanges();
    copy.#taken = this.#taken;
    return copy;
  }

  /** Returns the lowest free address. A gap follows each mapping, so that an overrun faults. */
  findFree(length: number): number | undefined {
    let address = firstAddress;
    for (const { from, to } of this.#taken) {
      if (address + length < from) break;
      address = Math.max(address, alignUp(to + 1, placementBytes));
    }
    return address + length < endAddress ? address : undefined;
  }

  take(from: number, to: number): void {
    this.release(from, to);
    this.#taken = [...this.#taken, { from, to }].sort((one, other) => one.from - other.from);
  }

  release(start: number, end: number): void {
    this.#taken = this.#taken
      .flatMap(({ from, to }) => [
        { from, to: Math.min(to, start) },
        { from: Math.max(from, end), to },
      ])
      .filter(({ from, to }) => from < to);
  }
}
