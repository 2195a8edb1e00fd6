import type { Checker } from '../core/verdict/checker.ts';
import { formatGiven } from '../core/options/definitions.ts';
import type { OpEvent } from '../core/history/event.ts';
import { type Operation, operationsOf } from '../core/history/history.ts';
import { isObject } from '../core/json.ts';
import type { WorkloadDefinition } from '../core/workload/workload.ts';
import { type CheckerResult, defineChecker } from './define-checker.ts';

type Rule = NonNullable<WorkloadDefinition['finalState']>;

/** The latest result of each request. */
type Results = ReadonlyMap<string, OpEvent>;

/** Creates a checker that applies a user's rule to the results of the final phase on each node. */
export function checkFinalState(rule: Rule): Checker {
  return defineChecker({
    name: 'final-state',
    summary: 'the final state satisfies the rule of the workload on every node',
    async check(history) {
      const operations = operationsOf(history);
      // A run that waits for convergence before a restart has an earlier final phase.
      const final = operations.slice(
        operations.findLastIndex(({ invoke }) => invoke.stage !== 'recovery') + 1,
      );
      const latest = collectResults(final);
      const gap = findGap(final, latest);
      if (gap !== null) return { valid: 'unknown', summary: gap };
      const views = [...Map.groupBy(final, ({ invoke }) => invoke.node)]
        .map(([node, own]) => ({ node, own: collectResults(own) }))
        .filter(({ own }) => own.size > 0)
        .sort((one, other) => (one.node ?? '').localeCompare(other.node ?? '', 'en'));
      for (const { node, own } of views) {
        // A rule may relate several keys, so a node's missing results are taken from the others.
        const results = [...new Map([...latest, ...own]).values()];
        const violation = toViolation(await rule({ results, operations, ...(node && { node }) }));
        if (violation !== null) return describeViolation(violation, node);
      }
      const where = views.flatMap(({ node }) => node ?? []).join(', ');
      return { valid: true, summary: `the final state is correct${where && ` on ${where}`}` };
    },
  });
}

function identifyRequest({ op, key, value }: OpEvent): string {
  return JSON.stringify([op, key, value]);
}

function collectResults(operations: readonly Operation[]): Results {
  return new Map(
    operations.flatMap(({ invoke, complete }) =>
      complete?.phase === 'ok' ? [[identifyRequest(invoke), complete] as const] : [],
    ),
  );
}

/** Returns why the final state is not known, or null if it is. A mismatch is a regular response. */
function findGap(final: readonly Operation[], latest: Results): string | null {
  if (latest.size === 0)
    return 'no operation of the final phase succeeded, so the final state is unknown';
  const rejected = new Set(
    final
      .filter(({ complete }) => complete?.reason === 'mismatch')
      .map(({ invoke }) => identifyRequest(invoke)),
  );
  const missing = final.find(({ invoke }) => {
    const request = identifyRequest(invoke);
    return !latest.has(request) && !rejected.has(request);
  });
  if (missing === undefined) return null;
  const { op, key } = missing.invoke;
  return `the final ${op}${key === undefined ? '' : ` of key ${key}`} succeeded on no node, so the final state is unknown`;
}

type Violation = Pick<CheckerResult, 'anomaly' | 'summary'>;

function toViolation(returned: unknown): Violation | null {
  if (returned === true) return null;
  if (returned === false) return { summary: '`finalState` returned false' };
  if (isText(returned)) return { summary: returned };
  if (isObject(returned) && isText(returned.anomaly) && isText(returned.summary))
    return { anomaly: returned.anomaly, summary: returned.summary };
  throw new Error(
    `expected \`finalState\` to return true, or a string that describes the violation, or { anomaly, summary }, got ${formatGiven(returned)}`,
  );
}

function isText(value: unknown): value is string {
  return typeof value === 'string' && value !== '';
}

function describeViolation(violation: Violation, node: string | undefined): CheckerResult {
  const where = node === undefined ? '' : ` on ${node}`;
  return { ...violation, valid: false, summary: `wrong final state${where}: ${violation.summary}` };
}
