import type { CheckContext } from '../../core/checker.ts';
import type { HistoryEvent } from '../../core/event.ts';
import type { Verdict } from '../../core/verdict.ts';
import type { Alternative } from './alternative.ts';
import {
  type InvalidHistory,
  isGuessed,
  listAlternatives,
  singleValueModels,
} from './alternatives.ts';
import { createVariant } from '../check/choose-checker.ts';
import { describeUnsupportedReading, writtenLater } from './unsupported-reading.ts';

/** An alternative is only advice, so its search gets a fraction of the default limit. */
export const maxAlternativeSteps = 2_000_000;

const invalidEitherWay = 'the history is invalid either way, and the evidence is for that case';
const invalidAsSibling = 'but the evidence applies only to the guessed model';

/** Whether a note is about an alternative under which the history is invalid too. */
export function confirmsViolation(note: string): boolean {
  return note.endsWith(invalidEitherWay) || note.endsWith(invalidAsSibling);
}

/** The outcome of checking an invalid history in other ways. */
export interface AlternativeResults {
  /** The first alternative under which the history is valid, or else the sign that it was misread. */
  readonly explanation: Alternative | null;
  /** The first alternative that was as likely as the original, with its own invalid verdict. */
  readonly refuted: { readonly alternative: Alternative; readonly verdict: Verdict } | null;
  /** Another model that fits the operations, and under which the history is invalid too. */
  readonly sibling?: Alternative | undefined;
}

/** Checks the alternatives to the way in which an invalid history was checked. */
export async function tryAlternatives(
  history: InvalidHistory,
  context: CheckContext,
): Promise<AlternativeResults> {
  const { linearization: _, maxSteps = maxAlternativeSteps, ...limits } = context;
  let refuted: AlternativeResults['refuted'] = null;
  let sibling: Alternative | undefined;
  for (const alternative of listAlternatives(history)) {
    if (context.signal?.aborted === true) break;
    const verdict = await checkAlternative(history, alternative, { ...limits, maxSteps });
    if (verdict?.valid === 'valid') return { explanation: alternative, refuted: null };
    if (alternative.isPeer === true && (await isInDoubt(history, alternative, verdict, context)))
      return { explanation: alternative, refuted: null };
    if (verdict?.valid === 'invalid' && alternative.model !== undefined)
      sibling ??= alternative.effect === 'note' ? undefined : alternative;
    // If the values were misunderstood, the original evidence shows only that.
    const changesValues = alternative.model === undefined && alternative.effect === 'doubt';
    if (verdict?.valid === 'invalid' && changesValues && alternative.isSpeculative !== true)
      refuted ??= { alternative, verdict };
  }
  const { events, chosen } = history;
  if (!isGuessed(history) && !singleValueModels.has(chosen.model))
    return { explanation: null, refuted, sibling };
  const { rewrite, addsWrites = false } = refuted?.alternative ?? {};
  const rewritten = addsWrites ? undefined : rewrite?.(events);
  const problem = describeUnsupportedReading(
    rewritten === undefined ? events : [...rewritten],
    // Without real time, a read may precede its write in the file.
    isGuessed(history) && !chosen.names.includes('sequential'),
  );
  if (problem === null) return { explanation: null, refuted, sibling };
  return { explanation: doubtReading(problem, history), refuted: null };
}

/** Checks only the models that are as likely as the guessed one. Each remains a doubt unless it fails. */
export async function tryPeers(
  history: InvalidHistory,
  context: CheckContext,
): Promise<AlternativeResults> {
  const limits = { maxSteps: maxAlternativeSteps, ...context };
  for (const peer of listAlternatives(history)) {
    if (peer.isPeer !== true) continue;
    const verdict = await checkAlternative(history, peer, limits);
    if (await isInDoubt(history, peer, verdict, context))
      return { explanation: peer, refuted: null };
  }
  return { explanation: null, refuted: null };
}

/** Whether the verdict would be unknown if this model had been guessed instead. */
async function isInDoubt(
  history: InvalidHistory,
  peer: Alternative,
  verdict: Verdict | null,
  context: CheckContext,
): Promise<boolean> {
  if (verdict?.valid !== 'invalid') return verdict !== null;
  const { chosen, options, events } = history;
  const checker = createVariant(chosen, options, peer);
  const { explanation } = await tryAlternatives(
    {
      ...history,
      events: [...(peer.rewrite?.(events) ?? events)],
      chosen: { ...chosen, checker, model: peer.model ?? null },
    },
    context,
  );
  return explanation?.effect === 'doubt';
}

function doubtReading(problem: string, { chosen, customLayout }: InvalidHistory): Alternative {
  const step = customLayout?.dialect === 'function' ? 'correct the mapping' : 'use --write-mapping';
  const confirmation = { condition: 'otherwise', flags: `--checker ${chosen.names.join()}` };
  const unordered = {
    condition: 'if only the order of each client is known',
    flags: '--checker sequential',
  };
  const choices = [
    { condition: 'if so', flags: '--write-mapping' },
    ...(problem.endsWith(writtenLater) && chosen.model !== null ? [unordered] : []),
    ...(chosen.guessed && chosen.model === null ? [confirmation] : []),
  ];
  return { effect: 'doubt', advice: `${problem}; if so, ${step}`, choices };
}

/** Returns null if the alternative does not apply, for example because its model rejects `--init`. */
async function checkAlternative(
  { events, chosen, options }: InvalidHistory,
  alternative: Alternative,
  context: CheckContext,
): Promise<Verdict | null> {
  const { rewrite } = alternative;
  const rewritten: Iterable<HistoryEvent> = rewrite === undefined ? events : [...rewrite(events)];
  try {
    const checker = createVariant(chosen, options, alternative);
    return await checker.check({ events: () => rewritten }, context);
  } catch {
    return null;
  }
}

/** Adds the results to an invalid verdict, whose evidence this computes. */
export function applyAlternatives(
  verdict: Verdict,
  { explanation, refuted, sibling }: AlternativeResults,
): { readonly verdict: Verdict; readonly notes: readonly string[] } {
  if (explanation === null) {
    const shown = refuted?.verdict ?? verdict;
    const notes = refuted === null ? [] : [`${refuted.alternative.advice}; ${invalidEitherWay}`];
    if (sibling?.model === undefined || sibling.flags === undefined)
      return { verdict: shown, notes };
    const { model, flags } = sibling;
    return {
      verdict: { ...shown, details: { ...shown.details, sibling: { model, flags } } },
      notes: [...notes, `the history is invalid as ${model} too, ${invalidAsSibling}`],
    };
  }
  const { effect, advice, flags } = explanation;
  if (effect === 'note') return { verdict, notes: [advice] };
  const valid = effect === 'doubt' ? 'unknown' : 'invalid';
  const summary = `${advice}; otherwise ${verdict.summary}`;
  const choices =
    explanation.choices ?? (flags === undefined ? [] : [{ condition: 'if so', flags }]);
  const details = { ...verdict.details, choices };
  return { verdict: { ...verdict, valid, summary, details }, notes: [] };
}
