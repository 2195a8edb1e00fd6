import type { Checker } from '../core/checker.ts';
import { operationsOf } from '../core/history.ts';
import type { Json, JsonObject } from '../core/json.ts';
import {
  createEventTimeFormatter,
  createTally,
  truncateValue,
  describeUnsupportedOps,
  successOf,
  createVerdict,
  inconclusive,
} from './findings.ts';
import { sameValue, formatValue } from './models/value.ts';

/**
 * Checks that every `echo` returns its input, either directly or in the `echo` field of the
 * response, as Maelstrom records it. Time is linear. Based on Maelstrom's `echo` workload.
 */
export const echo: Checker = {
  name: 'echo',
  summary: 'every response repeated its request',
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
      const returned = getEchoedValue(complete.value);
      if (sameValue(sent, returned)) continue;
      different.add({
        severity: 0,
        message: `process ${complete.process} sent ${formatValue(sent)} and got ${formatValue(returned)} back at ${at(complete)}`,
        events: [complete],
        evidence: {
          sent: truncateValue(sent),
          returned: truncateValue(returned),
          index: complete.index,
        },
      });
    }
    return createVerdict({
      checker: 'echo',
      violations: { different },
      inconclusiveReasons: answered === 0 ? ['no request received a response'] : [],
      validSummary: `all ${answered} responses repeat their request`,
      details: { answered },
    });
  },
};

function getEchoedValue(response: Json): Json {
  const isObject = typeof response === 'object' && response !== null && !Array.isArray(response);
  return isObject ? ((response as JsonObject).echo ?? response) : response;
}
