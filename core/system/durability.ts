/** Where a write is when a node acknowledges it: synced to disk, in a file that is not synced yet, or only in memory. */
export type Durability = 'synced' | 'unsynced' | 'memory';
