/** How the verdict reads what a run recorded under a fault. */
export interface FaultEvidence {
  /**
   * The counter of the network that shows its effect: the traffic that was dropped between nodes,
   * dropped between clients and nodes, or impaired. Default: its own tally, or its symptoms.
   */
  readonly counter?: 'cut-links' | 'cut-clients' | 'impairments';
  /**
   * The acknowledged writes that it could destroy, without which it has no effect: those `stored`
   * before it, those `unsynced` since the last such fault, or all `until-healed`.
   */
  readonly endangers?: 'stored' | 'unsynced' | 'until-healed';
  /** It leaves the connections of clients alone, so it cannot explain why a node refused one. */
  readonly sparesClients?: boolean;
  /** Its targets are down until it is healed, and then start with `intact` or `damaged` synced data. */
  readonly restartsWith?: 'intact' | 'damaged';
  /** The variants that restart a node whenever it reaches some state, which the history does not record. */
  readonly unrecordedRestarts?: 'all' | readonly string[];
}

/** The nemeses by name, as far as the verdict needs them. */
export type FaultKinds = ReadonlyMap<
  string,
  { readonly evidence?: FaultEvidence; readonly variants?: readonly string[] }
>;

/** Returns what a kind of fault declares about its evidence. */
export function getEvidence(nemeses: FaultKinds, kind: string): FaultEvidence {
  return nemeses.get(kind)?.evidence ?? {};
}

/** Whether the effect of a kind of fault is the traffic that it blocks between nodes. */
export function blocksPeers(nemeses: FaultKinds, kind: string): boolean {
  return getEvidence(nemeses, kind).counter === 'cut-links';
}
