import { cell, fenced } from '../markup/markdown-text.ts';
import { shorten } from '../../core/visible-text.ts';
import { wrapIndented } from '../wrap.ts';
import { type ExplainedStep, type Explanation, type Lead, noLead } from './explanation.ts';
import { toLead } from './reproduction.ts';

const lineWidth = 100;
const maxTextLength = 900;
const maxStackLength = 20_000;

/** Formats the lead, the numbered steps and the notes as plain text. The caller prints the headline. */
export function formatExplanation(explanation: Explanation | null): string {
  if (explanation === null) return '';
  const { steps, notes } = explanation;
  const paragraphs = notes.map((note) => wrap(note, 0));
  return [...formatLead(getLead(explanation)), formatSteps(steps), paragraphs]
    .filter((block) => block.length > 0)
    .map((block) => block.join('\n'))
    .join('\n\n');
}

/** Formats steps as numbered lines. One that has a `number` keeps it, so that a selection agrees with the whole story. */
export function formatSteps(
  steps: readonly (ExplainedStep & { readonly number?: number })[],
  width = lineWidth,
): string[] {
  const timeWidth = Math.max(0, ...steps.map(({ when }) => shorten(when, 24).length));
  return steps.flatMap((step, at) => {
    const start = `${step.isBlamed ? '✗' : ' '} ${String(step.number ?? at + 1).padStart(2)}. ${shorten(step.when, 24).padStart(timeWidth)}  `;
    const margin = ' '.repeat(start.length);
    return [
      `${start}${wrap(step.text, start.length, width)}`,
      ...(step.details ?? []).map((line) => `${margin}- ${wrap(line, start.length + 2, width)}`),
      ...listQuotedLines(step).map((line) => `${margin}${shorten(line, 400)}`),
    ].flatMap((text) => text.split('\n'));
  });
}

/** The stacks of a lead keep the IDs of nodes, whereas a reproduction has their names. */
function getLead({ lead = noLead, reproduction }: Explanation): Lead {
  return reproduction === undefined ? lead : toLead(reproduction);
}

function formatLead({ paragraphs, stacks }: Lead): string[][] {
  return [
    paragraphs.map((text) => wrap(text, 0)),
    ...stacks.map(({ title, stack }) => [
      wrap(`${title}${stack.length > 0 ? ':' : '.'}`, 0),
      ...stack.map((frame) => `    ${shorten(frame, 400)}`),
    ]),
  ];
}

/** Wraps text without separating a number from its unit, or the words of a verdict that people search for. */
function wrap(text: string, margin: number, width = lineWidth): string {
  const bound = shorten(text, maxTextLength).replaceAll(
    /\d (?:s|ms|µs)\b|cannot be linearized/gu,
    (words) => words.replaceAll(' ', '\0'),
  );
  return wrapIndented(bound, margin, width).replaceAll('\0', ' ');
}

/** Formats the steps and the notes as blocks of Markdown. */
export function formatExplanationMarkdown(explanation: Explanation | null): string[] {
  if (explanation === null) return [];
  const items = explanation.steps.flatMap((step, at) => [
    `${at + 1}. ${step.isBlamed ? '✗ ' : ''}${step.when === '' ? '' : `**${cell(step.when)}** `}${cell(step.text, maxTextLength)}`,
    ...[...(step.details ?? []), ...listQuotedLines(step)].map(
      (line) => `    - ${cell(line, 400)}`,
    ),
  ]);
  const { paragraphs, stacks } = getLead(explanation);
  const lead = [
    ...paragraphs.map((text) => cell(text, maxTextLength)),
    ...stacks.flatMap(({ title, stack }) => [
      `${cell(title, maxTextLength)}:`,
      ...(stack.length === 0 ? [] : [fenced(stack.join('\n'), 'text', maxStackLength)]),
    ]),
  ];
  return [...lead, items.join('\n'), ...explanation.notes.map((note) => cell(note, maxTextLength))];
}

/** The raw request (`>`) and response (`<`) of an operation, and the lines of a log (`|`). */
export function listQuotedLines({ raw, log = [] }: ExplainedStep): string[] {
  return [
    ...(raw === undefined ? [] : [`> ${raw.request}`, `< ${raw.response ?? '(no response)'}`]),
    ...log.map((line) => `| ${line}`),
  ];
}
