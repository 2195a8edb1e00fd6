/** What all failures of one bug have in common. Projects commit it, so its values must never be reworded. */
export interface BugIdentity {
  /** The signature of the violation, such as the message of a crash, or else `wrong result` or `outage`. */
  readonly failure: string;
  /** For a wrong result that is traced to a file, such as `lost write`. */
  readonly anomaly?: string;
  /** What happened to that file, such as `power loss`. */
  readonly after?: string;
  /** The pattern of the file that was damaged, or whose call failed. */
  readonly file?: string;
  /** The call that failed, such as `fsync of`. */
  readonly call?: string;
  /** `doubt` for a finding that may be a bug, and makes its run unknown. Absent for a violation. */
  readonly judgment?: string;
}

export interface Bug {
  readonly identity: BugIdentity;
  /** Its cause in words, without nodes and times. */
  readonly title: string;
  /** Set if the identity is only a symptom, which several bugs may share. */
  readonly isApproximate?: true;
}
