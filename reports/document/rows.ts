// The labeled rows of which the summaries of all commands consist.
import { shorten } from '../../core/visible-text.ts';
import { count, plural } from '../format.ts';
import { oneLine } from '../markup/one-line.ts';
import { labelWidth, screenWidth, wrapText } from '../wrap.ts';
import { type Block, keep, weights } from './blocks.ts';
import { type Lines, path, row } from '../document/elements.ts';

const textWidth = screenWidth - labelWidth;
const maxTextLength = 1000;

function addLabel(label: string, lines: Lines): Lines {
  return lines.map((line, at) => `${(at === 0 ? label : '').padEnd(labelWidth)}${line}`);
}

/** Wraps text into at most `maxLines` lines, of which the last one is cut if it must be. */
export function fitText(text: string, maxLines: number, width = textWidth): Lines {
  const lines = wrapText(oneLine(text, maxTextLength), width);
  if (lines.length <= maxLines) return lines;
  return [...lines.slice(0, maxLines - 1), shorten(lines.slice(maxLines - 1).join(' '), width)];
}

/** Creates a row that can be cut to one line. It has no lines if the text is empty. */
export function createRow(label: string, text: string, weight: number, maxLines = 2): Block {
  if (text === '') return keep([]);
  const forms = [maxLines, 1].map((limit) => addLabel(label, fitText(text, limit)));
  return { elements: [row(label, text)], forms, weight };
}

/** Creates a row that is printed whole or not at all, because half of a piece of advice is of no use. */
export function createNote(label: string, text: string, weight: number): Block {
  const lines = text === '' ? [] : addLabel(label, fitText(text, 4));
  return { elements: [row(label, text)], forms: [lines, []], weight };
}

/** Creates a row that ends in code to copy, which a line break or a cut would spoil. */
export function createUnwrappedRow(label: string, text: string, weight: number): Block {
  return { elements: [row(label, text)], forms: [addLabel(label, [oneLine(text, 4000)])], weight };
}

/** Creates a row with a path. It is never wrapped or cut, so that it can be copied. */
export function createLiteralRow(label: string, text: string): Block {
  return { ...keep(addLabel(label, [oneLine(text, 4000)])), elements: [path(label, text)] };
}

/** The one command with which a summary ends. */
export interface NextStep {
  readonly command: string;
  /** What it does, as a phrase. */
  readonly purpose: string;
}

export function formatNextStep({ command, purpose }: NextStep): string {
  return `${'next'.padEnd(labelWidth)}${oneLine(command, 4000)}   # ${purpose}`;
}

/** The other forms list all commands instead. */
export function createNextRow(step: NextStep | undefined): Block {
  return { ...keep(step === undefined ? [] : [formatNextStep(step)]), elements: [] };
}

/** Lists what was not tested, from phrases such as `replication (the cluster has a single node)`. */
export function createUntriedRow(phrases: readonly string[], maxLines: number): Block {
  if (phrases.length === 0) return keep([]);
  const forms = [maxLines, 1].map((limit) => addLabel('not tried', fitPhrases(phrases, limit)));
  return { elements: [row('not tried', phrases.join('; '))], forms, weight: weights.context };
}

/** Leaves out the reasons in parentheses and then whole phrases, each from the end, until the rest fits. */
function fitPhrases(phrases: readonly string[], maxLines: number): Lines {
  const names = phrases.map((phrase) => phrase.replace(/ \(.*\)/su, ''));
  const withReasons = phrases.map((_, at) => [...phrases.slice(0, at + 1), ...names.slice(at + 1)]);
  const cut = names
    .slice(1)
    .map((_, at) => [...names.slice(0, at + 1), `and ${count(names.length - at - 1)} more`]);
  const texts = [...cut, names, ...withReasons].map((parts) => parts.join('; '));
  const fits = (text: string): boolean => wrapText(text, textWidth).length <= maxLines;
  return fitText(texts.findLast(fits) ?? texts[0] ?? '', maxLines);
}

/** Problems with one excuse. */
export interface Excused {
  readonly count: number;
  /** Absent if it was not recorded. */
  readonly excuse?: string | undefined;
}

/** Counts what dtest has excused. It needs no action, but a reader can object only to what is mentioned. */
export function createAllowedRow(problems: readonly Excused[]): Block {
  const sum = (some: readonly Excused[]): number => some.reduce((all, one) => all + one.count, 0);
  const groups = [...Map.groupBy(problems, ({ excuse }) => excuse)];
  const [[excuse] = []] = groups.sort(([, one], [, other]) => sum(other) - sum(one));
  if (groups.length === 0) return keep([]);
  const because = `${groups.length > 1 ? 'most often ' : ''}because ${excuse}`;
  const total = `${plural(sum(problems), 'problem')} that dtest does not count as a bug`;
  return createRow(
    'allowed',
    excuse === undefined ? total : `${total}, ${because}`,
    weights.context,
  );
}

/** Shows the first few messages of one kind, and counts the rest. */
export function createListRow(label: string, messages: readonly string[], weight: number): Block {
  const forms = [3, 2, 1].map((shown): Lines => {
    const lines = messages.slice(0, shown).flatMap((each) => addLabel(label, fitText(each, 3)));
    const hidden = messages.length - shown;
    return hidden > 0 ? [...lines, ...addLabel('', [`and ${count(hidden)} more`])] : lines;
  });
  const [first = '', ...others] = messages;
  const prefix = others.length === 0 ? '' : `(1 of ${count(messages.length)}) `;
  return {
    elements: messages.map((message) => row(label, message)),
    forms: [...forms, createRow(label, prefix + first, weight, 1).forms[0] ?? []],
    weight,
  };
}
