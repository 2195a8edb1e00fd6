// Everything that the host knows about a kind of processor. guest/processor.h is the guest's counterpart.

/** Offsets in a file. */
export type Range = readonly [from: number, to: number];

export interface Patch {
  readonly offset: number;
  readonly bytes: Uint8Array;
}

/** Where a file has its instructions. Both lists are sorted. */
export interface CodeMap {
  /** The executable sections, which can also hold data. */
  readonly sections: readonly Range[];
  /** The functions that have a symbol or unwind information. */
  readonly functions: readonly Range[];
}

export interface Processor {
  /** The name of its directories, here and in guest/. */
  readonly name: string;
  /** `e_machine` in an ELF header. */
  readonly elfMachine: number;
  /** `AT_PLATFORM` */
  readonly platformName: string;
  /** Returns `AT_HWCAP`. */
  getHardwareCapabilities(): number;
  readonly vdso: {
    /** What precedes the name of each function. */
    readonly prefix: string;
    readonly version: { readonly name: string; readonly hash: number };
  };
  /** The offsets of two registers in the guest's `Frame`. */
  readonly frameOffsets: Readonly<
    Record<'stackPointer' | 'framePointer' | 'programCounter', number>
  >;
  /** The system calls that the C library makes for `rename` and `unlink`. */
  readonly renameAndUnlink: readonly string[];
  /** Finds the instructions that the guest emulates and that no kernel traps, and replaces them with ones that fault. */
  findPatches(file: Buffer, code: CodeMap): Patch[];
  /** Lists what the guest cannot control on this machine, as clauses that say why a seed may not repeat. */
  listUncontrolled(): string[];
}
