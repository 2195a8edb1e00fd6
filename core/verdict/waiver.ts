/**
 * Something that dtest demands of other systems, and did not demand in a run. Its texts have no nodes
 * or times of that run, so that a campaign can count them.
 */
export interface Waiver {
  /** What was not demanded, as a noun phrase. */
  readonly demand: string;
  /** Why, as a clause. */
  readonly reason: string;
  /** What would turn it on, as an instruction. Absent if dtest cannot demand it of such a system. */
  readonly remedy?: string;
}

/** The longest time for which a healed cluster lacked something. `recoveryTimeoutMs` limits the same time. */
export interface LongestRecovery {
  /** A lower bound, because dtest looks only at intervals. It is 0 if dtest never had to wait. */
  readonly minMs: number;
  /** What was missing last, as a clause such as `no write succeeded`. Absent if the time is 0. */
  readonly missing?: string;
}
