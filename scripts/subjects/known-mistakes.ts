// The wrong verdicts that dtest is known to give. The list can only shrink: a test fails if a subject gets a
// wrong verdict that no entry covers, and another if the example of an entry no longer shows its mistake.
import type { BugName } from './bugs.ts';
import type { Case } from './case.ts';
import type { Mistake } from './properties.ts';
import type { TraitName } from './traits.ts';

/** The titles of the planned changes. */
const changes = {
  endings: 'Save each finding when it appears, so that no ending can lose it',
  situations: 'Plan faults by situations, and test upgrades',
  services: 'Give any service a true verdict in one minute',
  races: 'Make campaigns of the workload `api` go deep',
} as const;

/** An entry covers a mistake only if all of its conditions hold. */
export interface KnownMistake {
  readonly summary: string;
  readonly removedBy: (typeof changes)[keyof typeof changes];
  readonly kinds: readonly Mistake['kind'][];
  /** The subject has one of these bugs. Default: any bug, or none. */
  readonly bugs?: readonly BugName[];
  /** The subject has a trait from each of these lists. */
  readonly traits?: readonly (readonly TraitName[])[];
  readonly detail?: RegExp;
  readonly when?: (given: Case) => boolean;
  /** A case that shows it, with this seed or one of the next few. Default: `run`, with seed 1. */
  readonly example: Pick<Case, 'kind' | 'traits'> & Partial<Case>;
}

const passes: readonly Mistake['kind'][] = ['false pass', 'hidden failure'];
const textFormats: readonly TraitName[] = ['yaml', 'html', 'json-lines'];
/** The bugs by which a restart changes what the list of notes shows. */
const lossesOfNotes: readonly BugName[] = ['lost-field', 'lost-label', 'lost-list', 'lost-newest'];

export const knownMistakes: readonly KnownMistake[] = [
  {
    summary: 'a run that the time limit has cut short vanishes with its suspicion',
    removedBy: changes.endings,
    kinds: ['false pass'],
    detail: /in a run that was cut short$/,
    when: ({ timeLimitMs }) => timeLimitMs !== undefined,
    example: {
      kind: 'queue',
      traits: [],
      bug: 'lost-write',
      command: 'campaign',
      isBugRare: true,
      timeLimitMs: 40_000,
    },
  },
  {
    summary: 'a known race that floods the log hides a new one',
    removedBy: changes.endings,
    kinds: ['false pass'],
    bugs: ['data-race'],
    traits: [['log-flood']],
    when: ({ bugFile }) => bugFile === 'known',
    example: {
      kind: 'store',
      traits: ['log-flood'],
      bug: 'data-race',
      command: 'campaign',
      isBugRare: true,
      bugFile: 'known',
    },
  },
  {
    summary: 'one success discharges an operation that mostly fails without a fault',
    removedBy: changes.situations,
    kinds: ['false pass'],
    bugs: ['most-updates-fail'],
    example: { kind: 'store', traits: [], bug: 'most-updates-fail' },
  },
  {
    summary: 'a campaign passes although an operation only got status 500 in one of its runs',
    removedBy: changes.situations,
    kinds: ['false pass'],
    bugs: ['update-always-fails'],
    when: ({ isBugRare }) => isBugRare === true,
    example: {
      kind: 'store',
      traits: [],
      bug: 'update-always-fails',
      command: 'campaign',
      isBugRare: true,
      seed: 2370,
    },
  },
  {
    summary: '`run` tests only the first workload that a client supports',
    removedBy: changes.situations,
    kinds: ['hidden failure'],
    traits: [['also-a-store']],
    when: ({ command }) => command === 'run',
    example: { kind: 'queue', traits: ['also-a-store'], bug: 'lost-write' },
  },
  {
    summary: 'no lock needs to be held across a restart if a held lock gets status 409',
    removedBy: changes.situations,
    kinds: ['hidden failure'],
    bugs: ['no-sync'],
    traits: [['held-is-409']],
    example: { kind: 'lock', traits: ['held-is-409'], bug: 'no-sync' },
  },
  {
    summary: 'on a slow cluster, the long lease ends before all nodes restart',
    removedBy: changes.situations,
    kinds: ['hidden failure'],
    bugs: ['no-sync'],
    when: ({ kind, traits, isMachineSlow }) =>
      kind === 'lock' &&
      (isMachineSlow === true || traits.some((name) => name.startsWith('slow-'))),
    example: { kind: 'lock', traits: ['slow-elections'], bug: 'no-sync', seed: 922 },
  },
  {
    summary: 'one refusal excuses an operation whose valid requests all get status 500',
    removedBy: changes.services,
    kinds: ['false pass'],
    bugs: ['update-always-fails'],
    when: ({ kind }) => kind === 'service',
    example: { kind: 'service', traits: [], bug: 'update-always-fails' },
  },
  {
    summary: 'the order of a list is never compared',
    removedBy: changes.services,
    kinds: ['false pass'],
    bugs: ['reversed-list'],
    example: { kind: 'service', traits: [], bug: 'reversed-list' },
  },
  {
    summary: 'default settings with the time of the start are left out whole',
    removedBy: changes.services,
    kinds: passes,
    bugs: ['lost-settings', 'stale-cache'],
    traits: [['timestamps']],
    example: { kind: 'service', traits: ['timestamps'], bug: 'lost-settings' },
  },
  {
    summary: 'a list that names its process is left out whole',
    removedBy: changes.services,
    kinds: passes,
    bugs: lossesOfNotes,
    traits: [['instance-name']],
    example: { kind: 'service', traits: ['instance-name'], bug: 'lost-list' },
  },
  {
    summary: 'one line that varies hides a whole text',
    removedBy: changes.services,
    kinds: passes,
    bugs: [...lossesOfNotes, 'lost-settings', 'stale-cache', 'lost-update'],
    traits: [textFormats, ['request-time', 'boot-time']],
    example: { kind: 'service', traits: ['request-time', 'yaml'], bug: 'lost-field' },
  },
  {
    summary: 'only the first page of a list is read',
    removedBy: changes.services,
    kinds: passes,
    bugs: lossesOfNotes,
    traits: [['pages'], ['list-only']],
    example: { kind: 'service', traits: ['list-only', 'pages'], bug: 'lost-newest' },
  },
  {
    summary: 'not every new object is read, so one on a later page may be lost',
    removedBy: changes.services,
    kinds: ['false pass'],
    bugs: ['lost-newest'],
    traits: [['pages']],
    example: { kind: 'service', traits: ['pages'], bug: 'lost-newest', seed: 2386 },
  },
  {
    summary: 'no header is compared',
    removedBy: changes.services,
    kinds: passes,
    bugs: ['lost-label'],
    traits: [['label-in-header']],
    example: { kind: 'service', traits: ['label-in-header'], bug: 'lost-label' },
  },
  {
    summary: 'replicas on port 80 differ in their links',
    removedBy: changes.services,
    kinds: ['false blame'],
    traits: [['links-on-port-80'], ['replicas']],
    detail: /replicas differ/,
    example: { kind: 'service', traits: ['links-on-port-80', 'replicas'] },
  },
  {
    summary: 'a list in any order is a changed answer if it is a text or has pages',
    removedBy: changes.services,
    kinds: ['false blame'],
    traits: [['any-order'], [...textFormats, 'pages']],
    detail: /GET \/notes[:?]/,
    example: { kind: 'service', traits: ['any-order', 'json-lines'] },
  },
  {
    summary: 'a text with the time of the start is a changed answer',
    removedBy: changes.services,
    kinds: ['false blame'],
    traits: [textFormats, ['boot-time']],
    detail: /the body (?:was|is)/,
    example: { kind: 'service', traits: ['boot-time', 'html'] },
  },
  {
    summary: 'nothing is compared after the last restart, so a reused identifier can pass',
    removedBy: changes.services,
    kinds: ['false pass'],
    bugs: ['reused-id'],
    example: { kind: 'service', traits: [], bug: 'reused-id', seed: 235 },
  },
  {
    summary: 'a read that a write has broken passes if only the races send that write',
    removedBy: changes.services,
    kinds: ['false pass'],
    bugs: ['write-breaks-read'],
    example: {
      kind: 'service',
      traits: [],
      bug: 'write-breaks-read',
      isMachineSlow: true,
      seed: 926,
    },
  },
  {
    summary:
      'the answers of a race may show a lost update, and are only a note unless a read does too',
    removedBy: changes.services,
    kinds: ['false pass'],
    bugs: ['lost-update'],
    example: { kind: 'service', traits: ['list-only'], bug: 'lost-update', seed: 694 },
  },
  {
    summary: 'a redirect after a creation keeps the races from finding a lost update',
    removedBy: changes.races,
    kinds: ['hidden failure'],
    bugs: ['lost-update'],
    traits: [['see-other', 'found']],
    example: { kind: 'service', traits: ['see-other'], bug: 'lost-update', seed: 2886 },
  },
  {
    summary: 'two nodes on one database are never raced',
    removedBy: changes.races,
    kinds: ['hidden failure'],
    bugs: ['lost-update'],
    traits: [['replicas']],
    example: { kind: 'service', traits: ['replicas'], bug: 'lost-update', seed: 61 },
  },
];

export function coversMistake(entry: KnownMistake, given: Case, mistake: Mistake): boolean {
  const { kinds, bugs, traits = [], detail, when } = entry;
  return (
    kinds.includes(mistake.kind) &&
    (bugs === undefined || bugs.some((bug) => bug === given.bug)) &&
    traits.every((names) => names.some((name) => given.traits.includes(name))) &&
    detail?.test(mistake.detail) !== false &&
    when?.(given) !== false
  );
}

export function findKnownMistake(given: Case, mistake: Mistake): KnownMistake | undefined {
  return knownMistakes.find((entry) => coversMistake(entry, given, mistake));
}
