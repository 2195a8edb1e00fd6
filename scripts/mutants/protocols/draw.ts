import { readFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { rngOf } from '../../../core/math/rng.ts';
import { type Mutation, listMutations } from '../operators.ts';

/** The search may be improved with the tuning half. Only the held-out half gives a detection rate. */
export const halves = ['tuning', 'held-out'] as const;

export type Half = (typeof halves)[number];

/** One mutation of the protocol code, with the systems that run that code. */
export interface Mutant extends Mutation {
  /** Stays the same if other parts of the file change. */
  readonly id: string;
  /** The path from the root of the repository. */
  readonly file: string;
  readonly systems: readonly string[];
}

const root = join(import.meta.dirname, '../../..');

/** The directories below `bundled/protocols/`, and the systems whose campaigns test each group. */
const groups: readonly { directories: readonly string[]; systems: readonly string[] }[] = [
  { directories: ['raft'], systems: ['raft'] },
  { directories: ['paxos'], systems: ['paxos'] },
  { directories: ['replica', 'kv'], systems: ['raft'] },
  { directories: ['views', 'primary-backup', 'chain'], systems: ['primary-backup', 'chain'] },
  { directories: ['quorum'], systems: ['quorum'] },
  { directories: ['shards'], systems: ['shards'] },
  { directories: ['ring', 'placement'], systems: ['ring'] },
  { directories: ['balancer'], systems: ['balancer'] },
  { directories: ['chord', 'dht'], systems: ['chord'] },
  { directories: ['kademlia', 'dht'], systems: ['kademlia'] },
];

/** Files that test, describe, configure or observe a protocol, or that reject malformed messages. */
const notProtocolCode =
  /\.(?:test|bench)\.ts$|(?:^|-)(?:bugs|invariants|coverage-points|counters|settings|store|is-message)\.ts$/u;

/**
 * Draws `count` mutants of one half, equally many from each group of protocols. The half and rank of
 * a mutant depend only on the seed and its id, so a larger draw extends a smaller one, and editing
 * the code never moves a mutant to the other half.
 */
export function drawMutants(seed: number, half: Half, count: number): Mutant[] {
  const queues = groups.map(({ directories, systems }) =>
    directories
      .flatMap(listProtocolFiles)
      .flatMap((file) => listMutants(file, systems))
      .filter(({ id }) => rngOf(seed, `half of ${id}`).pick(halves) === half)
      .map((mutant) => ({ mutant, rank: rngOf(seed, `${mutant.id} on ${systems.join()}`).float() }))
      .sort((one, other) => one.rank - other.rank),
  );
  return queues
    .flatMap((queue) => queue.map(({ mutant }, round) => ({ mutant, round })))
    .sort((one, other) => one.round - other.round)
    .slice(0, count)
    .map(({ mutant }) => mutant);
}

function listProtocolFiles(directory: string): string[] {
  const path = `bundled/protocols/${directory}`;
  return readdirSync(join(root, path))
    .filter((name) => name.endsWith('.ts') && !notProtocolCode.test(name))
    .map((name) => `${path}/${name}`);
}

function listMutants(file: string, systems: readonly string[]): Mutant[] {
  const occurrences = new Map<string, number>();
  return listMutations(readFileSync(join(root, file), 'utf8')).map((mutation) => {
    const change = withOriginalNames(
      `${file}: ${mutation.original} → ${mutation.replacement}`.replace(/\s+/gu, ' '),
    );
    const occurrence = (occurrences.get(change) ?? 0) + 1;
    occurrences.set(change, occurrence);
    return { ...mutation, id: `${change} (${occurrence})`, file, systems };
  });
}

/** Ids determine the draw and identify the labels, so they do not follow renames in the code. */
function withOriginalNames(change: string): string {
  if (!/^bundled\/protocols\/(?:raft|paxos|replica)\//u.test(change)) {
    return change.replaceAll('neighbor', 'neighbour').replaceAll('Neighbor', 'Neighbour');
  }
  return change.replace('step-context.ts', 'turn.ts').replaceAll(/\bcontext\b/gu, 'turn');
}
