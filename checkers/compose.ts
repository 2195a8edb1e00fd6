import type { CheckContext, CheckStream, Checker } from '../core/verdict/checker.ts';
import { type Verdict, mergeValidity } from '../core/verdict/verdict.ts';
import { messageOf } from '../core/message-of.ts';

/**
 * Combines named checkers into one. The verdict is invalid if any is invalid, otherwise unknown if
 * any is unknown, otherwise valid; `parts` has the individual verdicts. A checker that throws
 * counts as `unknown`. The result supports streaming if all of the checkers do.
 */
export function compose(checkers: Readonly<Record<string, Checker>>): Checker {
  const named = Object.entries(checkers);
  return {
    name: 'compose',
    summary: named.map(([name, checker]) => `${name}: ${checker.summary}`).join('; '),
    async check(history, context = {}) {
      const parts: Verdict[] = [];
      for (const [at, [name, checker]] of named.entries()) {
        if (context.isPrefix === true && checker.isIrrevocable === undefined) continue;
        const onProgress = (share: number) => context.onProgress?.((at + share) / named.length);
        try {
          const verdict = await checker.check(history, { ...context, onProgress });
          parts.push({ ...verdict, checker: name });
        } catch (error) {
          parts.push(failedVerdict(name, error));
        }
      }
      return mergeVerdicts(parts);
    },
    ...(named.some(([, checker]) => 'isIrrevocable' in checker) && {
      isIrrevocable: ({ parts = [] }: Verdict) =>
        parts.some(
          (part) => part.valid === 'invalid' && checkers[part.checker]?.isIrrevocable?.(part),
        ),
    }),
    ...(named.every(([, checker]) => 'stream' in checker)
      ? { stream: (context?: CheckContext) => composeStreams(named, context) }
      : {}),
  };
}

/** Joins the summaries of the checkers with the worst verdict. */
function mergeVerdicts(parts: readonly Verdict[]): Verdict {
  const valid = mergeValidity(parts.map((part) => part.valid));
  const worst = parts.filter((part) => part.valid === valid);
  const summary = worst.map((part) => `${part.checker}: ${part.summary}`).join('; ');
  return { checker: 'compose', valid, summary, parts };
}

/** Feeds events to each checker until it returns `invalid` or throws; that verdict is final. */
function composeStreams(
  named: readonly (readonly [string, Checker])[],
  context: CheckContext | undefined,
): CheckStream {
  const parts = named.flatMap(([name, checker]) => {
    const stream = checker.stream?.(context);
    return stream === undefined ? [] : [{ name, stream, verdict: null as Verdict | null }];
  });
  return {
    next(event) {
      for (const part of parts) {
        if (part.verdict !== null) continue;
        try {
          const verdict = part.stream.next(event);
          if (verdict !== null) part.verdict = { ...verdict, checker: part.name };
        } catch (error) {
          part.verdict = failedVerdict(part.name, error);
        }
      }
      const invalidVerdicts = parts.flatMap(({ verdict }) =>
        verdict?.valid === 'invalid' ? [verdict] : [],
      );
      return invalidVerdicts.length === 0 ? null : mergeVerdicts(invalidVerdicts);
    },
    end() {
      return mergeVerdicts(
        parts.map(({ name, stream, verdict }) => {
          if (verdict !== null) return verdict;
          try {
            return { ...stream.end(), checker: name };
          } catch (error) {
            return failedVerdict(name, error);
          }
        }),
      );
    },
  };
}

function failedVerdict(checker: string, error: unknown): Verdict {
  const reason = messageOf(error);
  return { checker, valid: 'unknown', summary: `the checker itself failed: ${reason}` };
}
