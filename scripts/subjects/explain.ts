// Shows one case in full, as the first step toward correcting its verdict.
import { bugs } from './bugs.ts';
import { type Case, formatCase, toPlainCase } from './case.ts';
import { findKnownMistake } from './known-mistakes.ts';
import { type Mistake, examineCase } from './properties.ts';
import { traits } from './traits.ts';
import type { ClusterRecord } from './world/record.ts';

const maxShownDamage = 5;

/** Executes a case, and tells what its subject is, what dtest said and what happened. */
export async function explainCase(given: Case): Promise<string> {
  const { trial, rating, mistakes } = await examineCase(given);
  const lines = [
    formatCase(given),
    ...given.traits.map((name) => `  ${name}: ${traits[name].summary}`),
    ...(given.bug === undefined ? [] : [`  ${given.bug}: ${bugs[given.bug].summary}`]),
    `\ndtest exited with code ${trial.exitCode}: ${trial.reason}`,
    trial.text,
    '\nThe records of its clusters:',
    ...trial.records.flatMap(formatRecord),
    `\nRating: ${rating}`,
  ];
  for (const mistake of mistakes) {
    const entry = findKnownMistake(given, mistake);
    lines.push(
      `${mistake.kind}: ${mistake.detail}`,
      `  ${entry === undefined ? 'It is not on the list.' : `It is known: ${entry.summary}.`}`,
      `  The simplest case with it: ${formatCase(await simplify(given, mistake))}`,
    );
  }
  return lines.join('\n');
}

function formatRecord({ seed, events, damage }: ClusterRecord): string[] {
  const story = events.map(
    ({ node, kind, atMs }) => `${node} ${kind} at ${(atMs / 1000).toFixed(2)} s`,
  );
  const harms = damage.map(({ kind, summary, node, key }) =>
    [`    ${kind}: ${summary}`, node, key].filter(Boolean).join(', '),
  );
  return [
    `  seed ${seed}: ${story.join(', ') || 'no event'}`,
    ...[...new Set(harms)].slice(0, maxShownDamage),
  ];
}

/** Removes each trait and circumstance that a kind of mistake does not need. */
async function simplify(given: Case, { kind }: Mistake): Promise<Case> {
  const needed = toPlainCase(given).traits;
  const steps: readonly ((from: Case) => Case)[] = [
    ...given.traits
      .filter((name) => !needed.includes(name))
      .map((name) => (from: Case) => ({
        ...from,
        traits: from.traits.filter((each) => each !== name),
      })),
    (from) => ({ ...from, isMachineSlow: false }),
    (from) => ({ ...from, signalAtMs: undefined }),
    (from) => ({ ...from, timeLimitMs: undefined }),
    (from) => ({ ...from, bugFile: undefined }),
  ];
  let simplest = given;
  for (const step of steps) {
    const simpler = step(simplest);
    if (formatCase(simpler) === formatCase(simplest)) continue;
    const { mistakes } = await examineCase(simpler);
    if (mistakes.some((each) => each.kind === kind)) simplest = simpler;
  }
  return simplest;
}
