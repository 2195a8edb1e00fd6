// The terminal answers four questions: what is the verdict, why, what was not tested, and what comes
// next. Each command lists what it could say, and this file keeps that within one screen.
import { type Outcome, getStatus } from '../../core/verdict/exit-codes.ts';
import { formatHeadline } from '../headline.ts';

export type Lines = readonly string[];

/** A part of a summary. */
export interface Block {
  /** Ways to print it, the longest first. If the last one is empty, the block can be left out. */
  readonly forms: readonly Lines[];
  /** One of `weights`. */
  readonly weight: number;
}

/** If a summary is too long, the lightest block is shortened first, and of equal ones the last. */
export const weights = {
  detail: 0,
  spacing: 1,
  context: 2,
  advice: 3,
  evidence: 4,
  /** Without it, the reader could misjudge the verdict. */
  caveat: 5,
} as const;

export const maxPassingLines = 12;
export const maxFailingLines = 20;

export const spacing: Block = { forms: [[''], []], weight: weights.spacing };

/** Creates a block that is always printed whole. */
export function keep(lines: Lines): Block {
  return { forms: [lines], weight: Infinity };
}

/** Lets a block be left out. */
export function allowOmission(block: Block): Block {
  return { ...block, forms: [...block.forms, []] };
}

/** Formats what follows the headline of an outcome. `extraLines` makes room for further bugs. */
export function layOut(outcome: Outcome, blocks: readonly Block[], extraLines = 0): string {
  const limit = getStatus(outcome) === 'valid' ? maxPassingLines : maxFailingLines;
  const room = limit + extraLines - formatHeadline(outcome, false).split('\n').length;
  const chosen = blocks.map(({ forms, weight }) => ({ forms: [...forms], weight }));
  const listLines = (): Lines =>
    chosen
      .flatMap(({ forms }) => forms[0] ?? [])
      .filter((line, at, all) => line !== '' || all[at - 1] !== '');
  for (const { forms } of chosen.toReversed().sort((one, other) => one.weight - other.weight)) {
    while (forms.length > 1 && listLines().length > room) forms.shift();
  }
  return listLines().join('\n');
}
