/** Statements that always run together. */
export interface CodeBlock {
  readonly line: number;
  readonly column: number;
  readonly endLine: number;
  readonly endColumn: number;
  readonly statements: number;
}

export interface CodeFunction {
  readonly name: string;
  readonly file: string;
  readonly blocks: readonly CodeBlock[];
  /** The blocks of a program are numbered consecutively. */
  readonly firstBlock: number;
}

/** The blocks of a program that a run has executed, in a form that is small enough to keep for each run. */
export interface CoveredBlocks {
  /** Identifies the program's functions and blocks. */
  readonly code: string;
  /** A compressed bitmap, in base64. */
  readonly blocks: string;
  /** The pairs of places that took the same two locks in opposite orders. */
  readonly lockOrders?: readonly string[];
}

export interface CodeCoverage extends CoveredBlocks {
  readonly functions: readonly CodeFunction[];
}
