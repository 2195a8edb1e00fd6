/**
 * A limit on the memory of all connections together: pending requests and unsent replies. Each
 * connection has limits too, but ten thousand times those would exhaust the machine.
 */
export interface MemoryBudget {
  /**
   * Reserves bytes, or releases them if negative. Returns false and reserves nothing if the budget
   * would be exceeded.
   */
  take(bytes: number): boolean;
  readonly taken: number;
}

/** Creates a counter of reserved bytes that rejects reservations beyond `maxBytes`. */
export function createMemoryBudget(maxBytes: number): MemoryBudget {
  let taken = 0;
  return {
    take(bytes) {
      if (bytes > 0 && taken + bytes > maxBytes) return false;
      taken += bytes;
      return true;
    },
    get taken() {
      return taken;
    },
  };
}
