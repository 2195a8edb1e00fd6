/**
 * The ways in which a world can act on a cluster. A world declares those that it has, and a fault
 * those that it needs, so that neither names the other.
 */
export const mechanismNames = [
  // Processes
  'kill',
  'stop',
  'pause',
  'restart',
  'upgrade',
  'exec',
  'observe-steps',
  // Links
  'cut-links',
  'cut-clients',
  'delay-messages',
  'drop-packets',
  'corrupt-packets',
  'throttle-links',
  'split-streams',
  'end-connections',
  'hold-traffic',
  'intercept-statements',
  // Disks
  'control-disks',
  'make-read-only',
  'tear-writes',
  'damage-data',
  'edit-files',
  // Clocks and resources
  'set-clock',
  'set-wall-clock',
  'limit-cpu',
  'limit-resources',
  // The cluster
  'administer',
  'delete-pod',
  'evict-pod',
] as const;

export type Mechanism = (typeof mechanismNames)[number];

/** A phrase for each of some mechanisms. */
export type MechanismTexts = Readonly<Partial<Record<Mechanism, string>>>;
