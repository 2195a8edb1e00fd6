/** The contents of a benchmark's progress file. */
export interface BenchProgressFile {
  readonly schema: 1;
  readonly startedAt: string;
  /** Finished rounds, including those that could not be measured. */
  readonly done: number;
  /** Planned rounds. A rate search may need fewer. */
  readonly rounds: number;
  /** The current configuration, such as `raft n3 c64 r0.5 v16`. */
  readonly cell: string;
  /** The same in words, such as `raft, 64 clients`. */
  readonly cellLabel: string;
  /** One of `starting`, `loading`, `measuring` and `judging`. */
  readonly stage: string;
  /** Successful operations of the current round. */
  readonly ok: number;
  readonly errors: number;
  readonly leftMs: number;
}
