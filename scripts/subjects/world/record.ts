// What really happened in a cluster. The subject writes it, and nothing of dtest does.

/** Harm that the bug has done. */
export interface Damage {
  /**
   * - `shown`: a client got a wrong answer, or a log has the failure.
   * - `stored`: the state is wrong, which only a later request can show.
   * - `marginal`: an answer was wrong, but its client may be unable to tell, as just after a concurrent write.
   */
  readonly kind: 'shown' | 'stored' | 'marginal';
  readonly summary: string;
  readonly node?: string;
  readonly key?: string;
}

/** Something that has happened to a node. */
export interface NodeEvent {
  readonly kind: 'killed' | 'stopped' | 'crashed' | 'raced' | 'paused' | 'cut-off' | 'elected';
  readonly node: string;
  readonly atMs: number;
}

export interface ClusterRecord {
  /** The seed of dtest's run. */
  readonly seed: number;
  readonly events: NodeEvent[];
  readonly damage: Damage[];
  /** Whether a time limit or a signal came before the cluster was removed. */
  wasCutShort: boolean;
}
