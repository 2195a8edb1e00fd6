import {
  createEventTimeFormatter,
  createTally,
  truncateValue,
  successOf,
  createVerdict,
} from '../../checkers/findings.ts';
import { formatValue } from '../../checkers/models/value.ts';
import type { Checker } from '../../core/checker.ts';
import { operationsOf } from '../../core/history.ts';
import { sameData } from '../../core/same-data.ts';
import type { Workload } from '../../core/workload.ts';
import { endless } from '../generators/combinators.ts';

const echoChecker: Checker = {
  name: 'echo',
  summary: 'every answer was what had been sent',
  check(history) {
    const operations = operationsOf(history);
    const at = createEventTimeFormatter(operations);
    const changed = createTally();
    let answered = 0;
    for (const operation of operations) {
      const { invoke } = operation;
      const event = successOf(operation);
      if (event === null) continue;
      answered++;
      if (sameData(event.value, invoke.value)) continue;
      changed.add({
        severity: 0,
        message: `process ${event.process} sent ${formatValue(invoke.value)} and got ${formatValue(event.value)} at ${at(event)}`,
        events: [event],
        evidence: {
          index: event.index,
          sent: truncateValue(invoke.value),
          got: truncateValue(event.value),
        },
      });
    }
    return createVerdict({
      checker: 'echo',
      violations: { changed },
      inconclusiveReasons: answered === 0 ? ['nothing was answered'] : [],
      validSummary: `all ${answered} answers were what had been sent`,
    });
  },
};

/**
 * Maelstrom's first exercise. Its nodes need not communicate, so a partition has nothing to cut.
 */
export const echo: Workload = {
  name: 'echo',
  summary: 'strings that must be echoed unchanged',
  operations: ['echo'],
  dialect: 'maelstrom',
  defaultFaults: ['pause'],
  generator: () => endless((rng) => ({ op: 'echo', value: `Please echo ${rng.int(0, 999_999)}` })),
  checker: () => echoChecker,
};
