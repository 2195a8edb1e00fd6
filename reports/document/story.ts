// The story of a violation, cut to the steps and the notes that matter most.
import type { Reproduction } from '../../core/verdict/evidence.ts';
import { adviseDeclaration } from '../explanation/reproduction.ts';
import { shorten } from '../../core/visible-text.ts';
import type { ExplainedStep, Explanation } from '../explanation/explanation.ts';
import { formatSteps } from '../explanation/text.ts';
import { plural } from '../format.ts';
import { screenWidth } from '../wrap.ts';
import { type Block, abridge, weights } from './blocks.ts';
import { isRepeat, omitRepeats } from './repeats.ts';
import { createNote, createRow, createUnwrappedRow } from './rows.ts';
import type { Lines } from '../document/elements.ts';

/** The rest of a screen belongs to the headline, the cause and the next command. */
const maxStepLines = 10;
const maxLogLines = 4;
const maxDetails = 2;
const maxStepLength = 200;
const maxQuoteLength = 100;

/** Creates the block of steps. `headline` is what the reader has already been told. */
export function createStepBlock(explanation: Explanation, headline: string): Block {
  const { steps } = explanation;
  const told = steps.filter(fitsTerminal);
  const shortened = told.map((step) => ({
    ...shortenStep(step, headline),
    number: steps.indexOf(step) + 1,
  }));
  const ranked = rankSteps(shortened);
  const forms = ranked.map((_, cut): Lines => {
    const kept = ranked.slice(0, ranked.length - cut);
    const hidden = steps.length - kept.length;
    const shown = shortened.filter((step) => kept.includes(step));
    const rest = hidden === 0 ? [] : [`      The report has ${plural(hidden, 'more step')}.`];
    return [...formatSteps(shown, screenWidth), ...rest];
  });
  const fitting = forms.filter(({ length }) => length <= maxStepLines);
  return {
    elements: [{ kind: 'explanation', explanation }],
    forms: fitting.length > 0 ? fitting : forms.slice(-1),
    weight: weights.evidence,
  };
}

/** The messages between nodes and the tables of their states need more room than a terminal has. */
function fitsTerminal({ kind, isBlamed, details = [] }: ExplainedStep): boolean {
  if (isBlamed === true) return true;
  return kind !== 'trace' && (kind !== 'observation' || details.length <= maxDetails);
}

/** Creates the rows with the requests that show a violation. A long list keeps its end. */
export function createReproductionBlocks(reproduction: Reproduction | undefined): Block[] {
  if (reproduction === undefined) return [];
  const { requests } = reproduction;
  const forms = [maxStepLines, 7, 4].map((limit): Lines => {
    const hidden = requests.length - limit + 1;
    const shown =
      hidden > 1
        ? [describeHidden(requests.slice(0, hidden)), ...requests.slice(hidden)]
        : requests;
    return shown.flatMap(
      (line, at) => createRow(at === 0 ? 'requests' : '', line, 0, 1).forms[0] ?? [],
    );
  });
  return [
    { elements: [{ kind: 'list', items: requests }], forms, weight: weights.evidence },
    createUnwrappedRow('note', adviseDeclaration(reproduction), weights.evidence),
  ];
}

/** A step that is no request, such as a fault, is in parentheses. Any of those may be the cause. */
function describeHidden(steps: readonly string[]): string {
  const events = new Set(steps.flatMap((step) => /^\((.*)\)$/u.exec(step)?.[1] ?? []));
  const among = events.size === 0 ? '' : `, with: ${[...events].join('; ')}`;
  return `(${steps.length} more in the report${among})`;
}

/** The operations that the headline names come first, and would leave no room for the fault behind them. */
function rankSteps(steps: readonly ExplainedStep[]): ExplainedStep[] {
  const ranked = steps.toSorted((one, other) => one.rank - other.rank);
  const fault =
    ranked.find(({ isNeeded }) => isNeeded) ?? ranked.find(({ kind }) => kind === 'fault');
  if (fault === undefined || ranked.indexOf(fault) < 2) return ranked;
  return ranked.filter((step) => step !== fault).toSpliced(2, 0, fault);
}

/** Only the step that exposed the violation keeps its request, its response and its log. */
function shortenStep(whole: ExplainedStep, headline: string): ExplainedStep {
  const { raw, log = [], details = [], ...step } = whole;
  const isCrash = step.kind === 'log' && step.isBlamed === true;
  const text =
    isCrash && omitRepeats(step.text, headline).startsWith('…')
      ? `${step.label} on ${step.who}`
      : shorten(step.text, maxStepLength);
  const limit = step.isBlamed === true ? maxLogLines : Number(step.kind === 'log');
  const quote = (line: string): string => shorten(line, maxQuoteLength);
  const lines = log.filter((line) => !isRepeat(line, headline)).map(quote);
  const exchange = raw && {
    request: quote(raw.request),
    ...(raw.response !== undefined && { response: quote(raw.response) }),
  };
  return {
    ...step,
    text,
    // A crash ends with the stack of its thread, and the beginning of that names the user's code.
    log: selectLogLines(lines, limit),
    // Other details are about how an operation was handled, but these are what the step has to say.
    ...(step.kind === 'observation' && { details: details.slice(0, maxDetails).map(quote) }),
    ...(step.rank === 0 && exchange && { raw: exchange }),
  };
}

function selectLogLines(lines: Lines, limit: number): Lines {
  const firstFrame = lines.findIndex((line) => line.startsWith('at '));
  const from = firstFrame < 0 ? lines.length - limit : Math.min(firstFrame, lines.length - limit);
  return lines.slice(Math.max(0, from), Math.max(0, from) + limit);
}

/** Creates the rows with the cause of a violation, and the notes that the reader can act on. The block of steps has them in full. */
export function createNoteBlocks(explanation: Explanation, headline: string): Block[] {
  const { reproduction, mainNotes = [] } = explanation;
  const lead = reproduction === undefined ? explanation.lead : undefined;
  const [experiment = ''] = lead?.paragraphs ?? [];
  const [call] = lead?.stacks ?? [];
  const frames = call?.stack.slice(0, 3).join(' ← ') ?? '';
  const place = call === undefined ? '' : `${call.title}${frames && `, in ${frames}`}`;
  return abridge(
    ...createReproductionBlocks(reproduction),
    createNote('cause', experiment, weights.evidence),
    createNote('where', place, weights.advice),
    ...mainNotes
      .filter((note) => !isRepeat(note, headline))
      .map((note) => createNote('note', note, weights.advice)),
  );
}
