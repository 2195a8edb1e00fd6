import type { Checker } from '../core/verdict/checker.ts';
import { operationsOf } from '../core/history/history.ts';
import { type Json, isObject } from '../core/json.ts';
import {
  createEventTimeFormatter,
  createTally,
  truncateValue,
  describeUnsupportedOps,
  successOf,
  createVerdict,
  inconclusive,
} from './violations.ts';
import { sameValue, formatValue } from './models/value.ts';

interface EchoFormat {
  /** The names in a verdict's details: of the violations, and of the echoed value in each. */
  readonly violationField: string;
  readonly valueField: string;
  readonly getEchoedValue: (response: Json) => Json;
}

/**
 * Checks that every `echo` returns its input, either directly or in the `echo` field of the
 * response, as Maelstrom records it. Time is linear. Based on Maelstrom's `echo` workload.
 */
export const echo = createEchoChecker({
  violationField: 'different',
  valueField: 'returned',
  getEchoedValue: (response) => (isObject(response) ? (response.echo ?? response) : response),
});

export function createEchoChecker(format: EchoFormat): Checker {
  return {
    name: 'echo',
    summary: 'every response repeated its request',
    isIrrevocable: () => true,
    check(history) {
      const operations = operationsOf(history);
      const problem = describeUnsupportedOps(operations, ['echo']);
      if (problem !== null) return inconclusive('echo', problem);
      const at = createEventTimeFormatter(operations);
      const different = createTally();
      let answered = 0;
      for (const operation of operations) {
        const complete = successOf(operation);
        if (complete === null) continue;
        answered++;
        const sent = operation.invoke.value;
        const returned = format.getEchoedValue(complete.value);
        if (sameValue(sent, returned)) continue;
        different.add({
          severity: 0,
          message: `process ${complete.process} sent ${formatValue(sent)} and got ${formatValue(returned)} back at ${at(complete)}`,
          events: [complete],
          evidence: {
            sent: truncateValue(sent),
            [format.valueField]: truncateValue(returned),
            index: complete.index,
          },
        });
      }
      return createVerdict({
        checker: 'echo',
        violations: { [format.violationField]: different },
        inconclusiveReasons: answered === 0 ? ['no request received a response'] : [],
        validSummary: `all ${answered} responses repeat their request`,
        details: { answered },
      });
    },
  };
}
