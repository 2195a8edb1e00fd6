import { alignUp } from './abi.ts';

/** The shared ranges of ../native/guest/guest.h. The second takes what does not fit into the first. */
const sharedRanges = [
  [0x5500_0000_0000, 0x5600_0000_0000],
  [0x3900_0000_0000, 0x5000_0000_0000],
] as const;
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

  /** Returns the first free address. A gap follows each mapping, so that an overrun faults. */
  findFree(length: number): number | undefined {
    for (const [firstAddress, endAddress] of sharedRanges) {
      let address: number = firstAddress;
      for (const { from, to } of this.#taken) {
        if (address + length < from) break;
        address = Math.max(address, alignUp(to + 1, placementBytes));
      }
      if (address + length < endAddress) return address;
    }
    return undefined;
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
