// The bugs that a subject may have. Each does its damage whenever its situation arises.
import { type Kind, type TraitName, kinds, replicatedKinds } from './traits.ts';

export interface Bug {
  readonly summary: string;
  readonly kinds: readonly Kind[];
  /** A trait without which the bug cannot occur. */
  readonly needs?: TraitName;
  /** A trait with which the behavior is no bug. */
  readonly excludes?: TraitName;
  /** Why dtest cannot see the bug by design. Its subjects may pass, and count toward no goal. */
  readonly whyInvisible?: string;
}

const service: readonly Kind[] = ['service'];

const table = {
  crash: { kinds, summary: 'a process panics at one of its updates' },
  'data-race': { kinds, summary: 'the race detector reports a race, and the process goes on' },
  'update-always-fails': { kinds, summary: 'one kind of update always gets status 500' },

  'lost-write': {
    kinds: replicatedKinds,
    summary: 'every fifth update is acknowledged, but not applied',
  },
  'most-updates-fail': {
    kinds: replicatedKinds,
    summary: 'nine updates in ten get status 500, without any fault',
  },
  'no-sync': { kinds: replicatedKinds, summary: 'the state is gone once all nodes were down' },
  'split-brain': {
    kinds: replicatedKinds,
    summary: 'a leader that has lost its majority goes on serving, with its own state',
  },
  'follower-left-behind': {
    kinds: replicatedKinds,
    excludes: 'redirects-to-leader',
    summary: 'a follower that was cut off from a lasting leader never catches up with it',
  },
  'stale-read': {
    kinds: ['store'],
    summary: 'a follower answers reads from a copy that it renews every 3 s',
  },
  'granted-twice': { kinds: ['lock'], summary: 'a follower grants a lock that is held' },
  'delivered-twice': { kinds: ['queue'], summary: 'every fifth element stays in its queue' },

  'lost-field': { kinds: service, summary: 'a restart erases the title of every note' },
  'lost-label': { kinds: service, summary: 'a restart erases the label of every note' },
  'lost-list': { kinds: service, summary: 'a restart empties the list, but keeps its notes' },
  'lost-settings': { kinds: service, summary: 'a restart resets the settings' },
  'lost-newest': { kinds: service, summary: 'a kill loses the newest note' },
  'reversed-list': {
    kinds: service,
    excludes: 'any-order',
    summary: 'a restart reverses a list whose order matters',
  },
  'reused-id': {
    kinds: service,
    excludes: 'ids-are-hashes',
    summary: 'a restart resets the sequence, so new notes replace old ones',
  },
  'stale-cache': {
    kinds: service,
    needs: 'replicas',
    summary: 'a replica caches the settings, and never learns of a change through the other',
  },
  'lost-update': { kinds: service, summary: 'two likes at once count as one' },
  'write-breaks-read': {
    kinds: service,
    summary: 'once a note has a like, the list gets status 500',
  },
  'truncated-title': {
    kinds: service,
    summary: 'a title loses its last character when it is stored',
    whyInvisible:
      'the workload `api` has no model of the service, so it accepts an answer that is always wrong in the same way',
  },
} satisfies Record<string, Bug>;

export type BugName = keyof typeof table;

export const bugs: Readonly<Record<BugName, Bug>> = table;

export function listBugs(kind: Kind): BugName[] {
  return (Object.keys(bugs) as BugName[]).filter((name) => bugs[name].kinds.includes(kind));
}
