import { hash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { rngOf } from '../../../core/math/rng.ts';
import { listWorkingFiles } from '../../repository/working-tree.ts';
import { type Mutation, listMutations } from '../operators.ts';

/** One mutation of the code that judges. */
export interface Mutant extends Mutation {
  /** A short hash of the change, which stays the same if other parts of the file change. */
  readonly id: string;
  /** The path from the root of the repository. */
  readonly file: string;
}

/** The directories of the code that judges. */
export const judgeDirectories: readonly string[] = [
  'runner/verdict/',
  'runner/findings/',
  'diagnosis/',
  'whole-api/judge/',
];

/** Lists every mutant of those directories in a checkout. */
export function listMutants(root: string): Mutant[] {
  return listWorkingFiles(root)
    .filter((file) => judgeDirectories.some((directory) => file.startsWith(directory)))
    .filter((file) => file.endsWith('.ts') && !/\.test\.ts$|\/testing\//u.test(file))
    .flatMap((file) => listMutantsOfFile(file, readFileSync(join(root, file), 'utf8')));
}

export function listMutantsOfFile(file: string, source: string): Mutant[] {
  const occurrences = new Map<string, number>();
  return listMutations(source).map((mutation) => {
    const change = `${file}: ${describeChange(mutation)}`;
    const occurrence = (occurrences.get(change) ?? 0) + 1;
    occurrences.set(change, occurrence);
    return { ...mutation, id: hash('sha256', `${change} (${occurrence})`).slice(0, 10), file };
  });
}

export function describeChange({ original, replacement }: Mutation): string {
  return `${original} → ${replacement}`.replace(/\s+/gu, ' ');
}

/** Draws each mutant with the same probability. A larger draw with the same seed extends a smaller one. */
export function drawMutants(mutants: readonly Mutant[], seed: number, count: number): Mutant[] {
  return mutants
    .map((mutant) => ({ mutant, rank: rngOf(seed, mutant.id).float() }))
    .sort((one, other) => one.rank - other.rank)
    .slice(0, count)
    .map(({ mutant }) => mutant);
}
