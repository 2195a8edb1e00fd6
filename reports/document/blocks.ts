// A result has one document, which lists all that could be said about it. Each block has its content, from
// which `verbose.ts` and `markdown.ts` render, and the shorter forms of it that the terminal shows by default.
// Those answer four questions within one screen: what is the verdict, why, what was not tested, and what
// comes next.
import { type Outcome, getStatus } from '../../core/verdict/exit-codes.ts';
import { formatHeadline } from '../headline.ts';
import { type Element, type Lines, gap } from '../document/elements.ts';

export interface Document {
  readonly outcome: Outcome;
  /** What was tested, for the heading in Markdown. Default: the reason of the outcome. */
  readonly subject?: string;
  /** Replaces the verdict in that heading, if a pass says nothing about what was found. */
  readonly passEmoji?: string;
  readonly blocks: readonly Block[];
  /** Makes room in the brief form, as for further bugs. Default: 0. */
  readonly extraLines?: number;
}

/** A part of a document. */
export interface Block {
  readonly elements: readonly Element[];
  /** Its brief forms, the longest first. If the last one is empty, the block can be left out. */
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

export const spacing: Block = { elements: [gap], forms: [[''], []], weight: weights.spacing };

/** Creates a block of lines that are always printed whole. */
export function keep(lines: Lines): Block {
  return { elements: [{ kind: 'preformatted', lines }], forms: [lines], weight: Infinity };
}

/** Creates a block that the brief form leaves out. */
export function detail(...elements: readonly Element[]): Block {
  return { elements, forms: [], weight: weights.detail };
}

/** Creates blocks for the brief form, which stand for what a detail has in full. */
export function abridge(...blocks: readonly Omit<Block, 'elements'>[]): Block[] {
  return blocks.map((block) => ({ ...block, elements: [] }));
}

/** Lets a block be left out. */
export function allowOmission(block: Block): Block {
  return { ...block, forms: [...block.forms, []] };
}

/** Formats what follows the headline, within one screen. */
export function formatBrief({ outcome, blocks, extraLines = 0 }: Document): string {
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
