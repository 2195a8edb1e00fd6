// The names of invariants and coverage points are saved with results and group a campaign's
// failures, so they never change. Readers see these labels instead. They are kept apart from the
// protocols because reports are rendered from saved names alone.

export const invariantLabels: ReadonlyMap<string, string> = new Map([
  ['a dead backend is out', 'exclusion of unhealthy backends'],
  ['the pool is never empty', 'fail-open routing'],
  ['routing by health', 'health-based routing'],
  ['asked before', 'verification of successors'],
  ['one ring', 'ring convergence'],
  ['kept by the owner', 'storage on the key owner'],
  ['someone everywhere', 'bucket completeness'],
  ['justified messages', 'message preconditions'],
  ['one chosen value', 'single chosen value'],
  ['one value a ballot', 'single proposal per ballot'],
  ['kept promises', 'ballot monotonicity'],
  ['earlier reports', 'promise completeness'],
  ['one configuration a slot', 'single configuration per slot'],
  ['counted promises', 'promise durability'],
  ['one value a stamp', 'timestamp uniqueness'],
  ['never older', 'timestamp monotonicity'],
  ['held by a quorum', 'quorum durability'],
  ['replies from a quorum', 'quorum before reply'],
  ['meeting quorums', 'quorum intersection'],
  ['settled before change', 'commit before reconfiguration'],
  ['kept votes', 'vote durability'],
  ['applied once', 'applied index monotonicity'],
  ['one owner', 'exclusive slot ownership'],
  ['decided on promises', 'commit only when prepared'],
  ['two phases in order', 'two-phase commit order'],
  ['nothing left open', 'transaction termination'],
  ['one view a number', 'view agreement'],
  ['kept by all members', 'durability on all view members'],
  ['the first has all', 'primary completeness'],
]);

export const coveragePointLabels: ReadonlyMap<string, string> = new Map([
  ['election lost', 'lost election'],
  ['leader deposed', 'leader step-down'],
  ['leader again', 're-election'],
  ['log truncated', 'log truncation'],
  ['log compacted', 'log compaction'],
  ['snapshot installed', 'snapshot installation'],
  ['members changed', 'membership change'],
  ['leadership handed over', 'leadership transfer'],
  ['read by lease', 'lease read'],
  ['ballot rejected', 'ballot rejection'],
  ['gap filled', 'no-op for a log gap'],
  ['value recovered', 'recovery of an accepted value'],
  ['slots caught up', 'learner catch-up'],
  ['view entered', 'view change'],
  ['read answered without the tail', 'clean read without the tail'],
  ['read written back', 'read write-back'],
  ['request repeated', 'request retransmission'],
  ['proposal lost', 'lost proposal'],
  ['request forwarded twice', 'retransmission of a forwarded request'],
  ['slot taken over', 'slot migration'],
  ['request waited for its slot', 'request retry during slot migration'],
  ['promise left behind', 'recovery of an in-doubt transaction'],
  ['commit asked for twice', 'commit retry'],
  ['killed leading', 'kill of the leader'],
  ['killed as a candidate', 'kill of a candidate'],
  ['killed as the first member', 'kill of the primary or head'],
  ['killed preparing', 'kill during the prepare phase'],
  ['killed storing', 'kill during the write phase'],
  ['killed with a vote unsynced', 'kill with an unsynced vote'],
  ['killed with entries unsynced', 'kill with unsynced entries'],
  ['killed with cells unsynced', 'kill with unsynced writes'],
  ['killed with slots open', 'kill with proposals in flight'],
  ['killed with a request forwarded', 'kill with a forwarded request in flight'],
  ['killed changing members', 'kill during membership change'],
  ['killed handing over', 'kill during leadership transfer'],
  ['killed taking a snapshot', 'kill during snapshot transfer'],
  ['killed giving a slot away', 'kill during slot migration'],
  ['killed before it decided', 'coordinator kill before the commit decision'],
  ['killed as it decided', 'coordinator kill during the commit decision'],
  ['killed before all had heard', 'coordinator kill after the decision'],
  ['killed with a promise given', 'kill of a prepared participant'],
]);

/** Returns the label of an invariant, or its name if it needs none. */
export function labelInvariant(name: string): string {
  return invariantLabels.get(name) ?? name;
}

/** Returns the label of a coverage point, or its name if it needs none. */
export function labelCoveragePoint(name: string): string {
  return coveragePointLabels.get(name) ?? name;
}

/** Turns the signature of a failure, such as `invariants: never older`, into a sentence. */
export function labelFailureKind(signature: string): string {
  const [, invariant] = /^invariants: (.+)/su.exec(signature) ?? [];
  if (invariant !== undefined) return `the invariant "${labelInvariant(invariant)}" did not hold`;
  const [, model] = /^linearizable ([^:]+)$/u.exec(signature) ?? [];
  if (model !== undefined) return `the history is not linearizable as ${model}`;
  const [, checker, anomaly] = /^([a-z-]+): ([\w-]+)$/u.exec(signature) ?? [];
  // Each `#` stands for a number that differs between the runs.
  if (anomaly === undefined) return signature.replaceAll('#', 'N');
  const words = anomaly.replaceAll(/(?<=[a-z])[A-Z]/gu, (letter) => ` ${letter.toLowerCase()}`);
  return `the ${checker} checker reported "${words}"`;
}
