// The kinds of subjects, and the traits by which correct programs differ from each other.

export const kinds = ['store', 'lock', 'queue', 'service'] as const;

/** A replicated store, a lock service, a queue, or a service with an API. */
export type Kind = (typeof kinds)[number];

/** The kinds whose nodes elect a leader and replicate one state. */
export const replicatedKinds: readonly Kind[] = ['store', 'lock', 'queue'];

/** Something that a correct program may do. */
export interface Trait {
  readonly summary: string;
  readonly kinds: readonly Kind[];
  /** A subject has at most one trait of a group. Default: the trait goes with any other. */
  readonly group?: string;
}

const service: readonly Kind[] = ['service'];

const table = {
  'boot-time': { kinds, summary: 'every answer has the time at which its process started' },
  chunked: { kinds, summary: 'answers are sent in chunks, without a length' },
  'slow-start': { kinds, summary: 'a process listens only after 4 s' },
  'slow-requests': { kinds, summary: 'a request takes 150 ms' },
  'log-flood': {
    kinds,
    summary: 'a process logs thousands of lines, and repeats a known race as often',
  },
  'logs-signal-names': { kinds, summary: 'a process logs the signals that it handles' },
  'logs-refused-allocation': {
    kinds,
    summary: 'AddressSanitizer refuses an allocation, and the program goes on without it',
  },
  'logs-handled-errors': { kinds, summary: 'a process logs an error from which it recovers' },

  'slow-elections': { kinds: replicatedKinds, summary: 'an election takes 4.5 s' },
  'five-nodes': { kinds: replicatedKinds, summary: 'the cluster has five nodes' },
  'redirects-to-leader': {
    kinds: replicatedKinds,
    group: 'followers',
    summary: 'a follower redirects its clients instead of relaying their requests',
  },
  'hides-leader': {
    kinds: replicatedKinds,
    group: 'followers',
    summary: 'no request tells which node leads',
  },
  'waits-for-leader': {
    kinds: replicatedKinds,
    summary: 'a node without a leader leaves requests unanswered instead of refusing them',
  },
  'held-is-409': {
    kinds: ['lock'],
    summary: 'a lock that is held gets status 409, instead of the result `false`',
  },
  'fixed-lease': { kinds: ['lock'], summary: 'every lease lasts 5 s, whatever the client asks' },
  'also-a-store': { kinds: ['lock', 'queue'], summary: 'the client also reads and writes keys' },

  'ids-skip': { kinds: service, summary: 'the sequence of identifiers skips 32 after a kill' },
  'ids-in-letters': { kinds: service, group: 'ids', summary: 'the sequence is written in letters' },
  'ids-are-hashes': { kinds: service, group: 'ids', summary: 'identifiers are random hashes' },
  'instance-name': { kinds: service, summary: 'the list has the random name of its process' },
  'request-time': { kinds: service, summary: 'every answer has the time of its request' },
  timestamps: {
    kinds: service,
    summary: 'each object has the time of its last change, and default settings that of the start',
  },
  pages: { kinds: service, summary: 'a list has three items on a page, and links to the next' },
  'any-order': { kinds: service, summary: 'each process lists the objects in another order' },
  'list-only': { kinds: service, summary: 'only the list shows an object' },
  yaml: { kinds: service, group: 'format', summary: 'reads answer in YAML' },
  html: { kinds: service, group: 'format', summary: 'reads answer in HTML' },
  'json-lines': { kinds: service, group: 'format', summary: 'a list has one object on each line' },
  'label-in-header': { kinds: service, summary: 'a read returns one field as a header' },
  'see-other': { kinds: service, group: 'redirect', summary: 'a creation is answered with 303' },
  found: { kinds: service, group: 'redirect', summary: 'a creation is answered with 302' },
  replicas: { kinds: service, summary: 'two nodes share one database' },
  'links-on-port-80': {
    kinds: service,
    summary: 'the nodes listen on port 80, and build links from their host',
  },
  'slow-writes': { kinds: service, summary: 'a creation takes 2.7 s, as hashing a password may' },
} satisfies Record<string, Trait>;

export type TraitName = keyof typeof table;

export const traits: Readonly<Record<TraitName, Trait>> = table;

export function listTraits(kind: Kind): TraitName[] {
  return (Object.keys(traits) as TraitName[]).filter((name) => traits[name].kinds.includes(kind));
}
