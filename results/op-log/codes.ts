/** The operation types. Their indexes are stored in journals, so only append to this array. */
export const operationNames = ['read', 'write', 'insert', 'scan', 'modify', 'cas'] as const;

export type OperationName = (typeof operationNames)[number];

/** These indexes are also stored in journals. */
export const phaseNames = ['invoke', 'ok', 'fail', 'info'] as const;

export const operationCodes = indexByName(operationNames);
export const phaseCodes = indexByName(phaseNames);

/** A record's first byte: phase in bits 0 and 1, operation in bits 2 to 4, then flags. */
export const operationShift = 2;
/** Marks a sub-operation, such as one read of a scan. */
export const partFlag = 0x20;
/** Marks a preload operation, which writes the initial data before the round starts. */
export const preloadFlag = 0x40;
/** The tag of a whole read that a scan has performed on one of its keys. */
export const scannedTag = 0xfd;
/**
 * Tags of records that define an error code and its message. `errorTag` records also contain the
 * reason; older journals use `wordsTag`.
 */
export const wordsTag = 0xff;
export const errorTag = 0xfe;

/**
 * Codes for the result of a read: no value, a value that no client wrote, or the value's number
 * plus 2.
 */
export const absent = 0;
export const unreadable = 1;
export const firstValue = 2;

/** The journal's first line, before its records. */
export interface JournalHeader {
  readonly schema: 1;
  readonly thread: number;
  readonly threads: number;
  /**
   * Number of client slots in this thread. A process id derives from the slot, the thread and the
   * slot's indeterminate operations so far.
   */
  readonly slots: number;
}

/** Returns the name of the file in which a load thread records its operations. */
export const journalFileName = (thread: number): string => `thread-${thread}.ops`;

function indexByName<Name extends string>(names: readonly Name[]): Readonly<Record<Name, number>> {
  return Object.fromEntries(names.map((name, code) => [name, code])) as Record<Name, number>;
}

/**
 * Encodes an operation's name and flags as the first byte of a binary log record. The caller adds
 * the phase bits.
 */
export function encodeTag(name: OperationName, flags = 0): number {
  return (operationCodes[name] << operationShift) | flags;
}
