import type { CheckContext, Checker } from '../core/verdict/checker.ts';
import { assertShape, formatGiven, shapes } from '../core/options/definitions.ts';
import type { History } from '../core/history/history.ts';
import { type Json, isObject } from '../core/json.ts';
import { messageOf } from '../core/message-of.ts';
import type { Validity, Verdict } from '../core/verdict/verdict.ts';
import type { Evidence } from '../core/verdict/evidence.ts';
import { attachEvidence } from '../core/verdict/attach-evidence.ts';

/** A custom checker: a function from a history to a verdict. */
export interface CheckerDefinition {
  readonly name: string;
  /** One sentence that states what a valid history guarantees. */
  readonly summary?: string;
  /**
   * Set to `true` if the property may take time to hold, as convergence does. A run then repeats its
   * final phase until the history is valid or `--settle` has passed. Default: only with `--settle`.
   */
  readonly isEventual?: boolean;
  /** Checks a history. If it throws or returns anything else, the verdict is `unknown`. */
  readonly check: (
    history: History,
    context: CheckContext,
  ) => CheckerResult | Promise<CheckerResult>;
}

/** What a custom checker found. */
export interface CheckerResult {
  /** `unknown` if the history does not decide, for example because the final read failed. */
  readonly valid: boolean | Validity;
  /** One sentence that says what was found, and where. */
  readonly summary: string;
  /**
   * Names the rule that is broken, such as `negative stock`. Failures with one name are one bug, and bug
   * files contain that name. Default: the summary without its numbers and nodes.
   */
  readonly anomaly?: string;
  /** Plain data for `results.json` and the report. */
  readonly evidence?: Json;
}

/** Defines a custom checker for `checker` of `defineWorkload`. Throws if the definition is invalid. */
export function defineChecker(definition: CheckerDefinition): Checker {
  assertShape(definition, 'checker', {
    required: { name: shapes.name, check: shapes.function },
    optional: { summary: shapes.text, isEventual: shapes.boolean },
  });
  const { name, summary = `${name}, a custom checker`, isEventual = false } = definition;
  return guardChecker({
    name,
    summary,
    isEventual,
    async check(history, context = {}) {
      const result = await definition.check(history, context);
      const returned: unknown = result;
      if (!isObject(returned)) return returned as Verdict;
      const { valid, summary: found, anomaly, evidence } = result;
      if (anomaly !== undefined && (typeof anomaly !== 'string' || anomaly === ''))
        throw new Error(`expected \`anomaly\` to be a name, got ${formatGiven(anomaly)}`);
      const validity = typeof valid === 'boolean' ? (valid ? 'valid' : 'invalid') : valid;
      return attachEvidence(
        { checker: name, valid: validity, summary: found },
        { kind: 'custom', rule: anomaly, data: evidence },
      );
    },
  });
}

const evidenceKinds: readonly unknown[] = [
  'counterexamples',
  'cycles',
  'examples',
  'custom',
  'statement',
] satisfies Evidence['kind'][];
const validities: readonly unknown[] = ['valid', 'invalid', 'unknown'] satisfies Validity[];

/** Makes a user's checker return `unknown` if it throws or returns something that is not a verdict. */
export function guardChecker(checker: Checker): Checker {
  const { name } = checker;
  return {
    ...checker,
    async check(history, context) {
      try {
        return toVerdict(name, await checker.check(history, context));
      } catch (error) {
        const summary = `the checker ${name} failed: ${messageOf(error)}`;
        return { checker: name, valid: 'unknown', summary };
      }
    },
  };
}

function toVerdict(checker: string, result: unknown): Verdict {
  if (!isObject(result)) {
    throw new Error(`expected it to return { valid, summary }, got ${formatGiven(result)}`);
  }
  if (!validities.includes(result.valid)) {
    throw new Error(
      `expected \`valid\` to be 'valid', 'invalid' or 'unknown', or with defineChecker a boolean, got ${formatGiven(result.valid)}`,
    );
  }
  if (typeof result.summary !== 'string') {
    throw new Error(`expected \`summary\` to be a string, got ${formatGiven(result.summary)}`);
  }
  return addEvidence(JSON.parse(JSON.stringify({ checker, ...result })) as Verdict);
}

/** A failure without the evidence of a bundled checker, which always has details too, is in the user's own words. */
function addEvidence({ evidence, ...given }: Verdict): Verdict {
  const { valid, summary, details, parts } = given;
  const verdict = { ...given, ...(parts && { parts: parts.map(addEvidence) }) };
  const isOwn =
    evidenceKinds.includes(evidence?.kind) &&
    (details !== undefined || evidence?.kind === 'statement');
  if (evidence !== undefined && isOwn) return { ...verdict, evidence };
  if (valid !== 'invalid') return verdict;
  const rule = typeof details?.rule === 'string' ? details.rule : undefined;
  if (details !== undefined && rule === undefined)
    return { ...verdict, evidence: { kind: 'statement', wording: summary } };
  const data = details?.evidence ?? (evidence as Json | undefined);
  return attachEvidence(verdict, { kind: 'custom', rule, data });
}
