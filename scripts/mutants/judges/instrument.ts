import type { Mutant } from './draw.ts';

interface Insertion {
  readonly offset: number;
  /** Decides among the insertions at one offset: calls end first, and then the widest one begins. */
  readonly order: number;
  readonly text: string;
}

/**
 * Wraps the trigger of each mutant of a source in a call of `probe`, which it imports from `probeUrl`.
 * The result behaves as the source does.
 */
export function addProbes(source: string, mutants: readonly Mutant[], probeUrl: string): string {
  const insertions = mutants
    .flatMap(({ id, trigger: { start, end, harmlessValue } }): Insertion[] => [
      { offset: start, order: -end, text: ` mutantProbe('${id}', ${harmlessValue}, (` },
      { offset: end, order: -source.length - 1, text: '))' },
    ])
    .sort((one, other) => one.offset - other.offset || one.order - other.order);
  let result = '';
  let copiedUpTo = 0;
  for (const { offset, text } of insertions) {
    result += source.slice(copiedUpTo, offset) + text;
    copiedUpTo = offset;
  }
  const probeImport = `import { probe as mutantProbe } from ${JSON.stringify(probeUrl)};`;
  return `${result}${source.slice(copiedUpTo)}\n${probeImport}\n`;
}
