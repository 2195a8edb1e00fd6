import type { CampaignSummary } from '../core/run/campaign-summary.ts';
import { isFailing } from '../core/run/bug-summary.ts';
import type { Run } from '../core/run/run.ts';
import { type Outcome, exitCodeOf, exitCodes } from '../core/verdict/exit-codes.ts';
import type { Validity } from '../core/verdict/verdict.ts';
import type { Explanation } from './explanation/explanation.ts';
import { formatExplanation } from './explanation/text.ts';
import { formatMeasured } from './format.ts';
import { formatHeadline } from './headline.ts';

/** The result of a library function that tests or measures. */
export interface TestResult {
  readonly valid: Validity;
  /** Default: that of `valid`. */
  readonly exitCode?: number;
  readonly reason?: string;
}

/** The parts of the various results that tell the story of a failure. */
interface Stories {
  readonly run?: Run & { readonly explanation?: Explanation };
  readonly runs?: readonly Stories[];
  readonly bugs?: CampaignSummary['bugs'];
}

/**
 * Throws an error with the story of the failure, unless the command of this result would exit
 * with 0. So it also throws if the verdict is `unknown`, or if a threshold was missed.
 */
export function assertPassed(result: TestResult): void {
  const { valid, reason = 'see the result for details' } = result;
  if (!['valid', 'invalid', 'unknown'].includes(valid)) {
    throw new TypeError(
      'expected the result of a function such as run or check, got a value without a verdict; is an `await` missing?',
    );
  }
  const outcome: Outcome = { exitCode: result.exitCode ?? exitCodeOf(valid, true), reason };
  if (outcome.exitCode === exitCodes.valid) return;
  const paragraphs = [formatHeadline(outcome, false), ...listStories(result as Stories)];
  const message = paragraphs.filter((text) => text !== '').join('\n\n');
  throw new Error(message);
}

function listStories({ run, runs, bugs = [] }: Stories): string[] {
  if (run !== undefined) return listRunStories(run);
  const failed = runs?.find((each) => each.run?.results.exitCode !== exitCodes.valid);
  if (failed !== undefined) return listStories(failed);
  return bugs.filter(isFailing).map(({ title, example }) => {
    if (example === undefined) return title;
    const { seed, reason, path, command } = example;
    return `${title}\nin seed ${seed}: ${reason}\n${path === null ? command : `report: ${path}/report.html`}`;
  });
}

function listRunStories({ results, path, explanation }: NonNullable<Stories['run']>): string[] {
  const missed = results.thresholds
    .filter(({ met }) => !met)
    .map((each) => `missed the threshold ${each.text} (measured ${formatMeasured(each)})`);
  return [formatExplanation(explanation ?? null), ...missed, `report: ${path}/report.html`];
}
