import type { Checker } from '../core/verdict/checker.ts';
import type { OpEvent } from '../core/history/event.ts';
import { isLargeInteger } from '../core/exact-json.ts';
import { operationsOf } from '../core/history/history.ts';
import {
  createEventTimeFormatter,
  createTally,
  truncateValue,
  formatKeySuffix,
  groupByKey,
  successOf,
  createVerdict,
} from './violations.ts';
import { valueKey, formatValue } from './models/value.ts';

/**
 * Checks that `generate` never returns the same identifier twice. Each key is a separate generator.
 * Indeterminate `generate` calls and other operations are ignored. Time and memory are linear in
 * the number of identifiers. Based on Jepsen's `unique-ids` checker.
 */
export const uniqueIds: Checker = {
  name: 'unique-ids',
  summary: 'no identifier was handed out twice',
  isIrrevocable: () => true,
  check(history) {
    const operations = operationsOf(history).filter(({ invoke }) => invoke.op === 'generate');
    const at = createEventTimeFormatter(operations);
    const duplicated = createTally();
    let least = Infinity;
    let greatest = -Infinity;
    let generated = 0;
    let empty = 0;
    let hasLargeIds = false;
    for (const own of groupByKey(operations).values()) {
      const first = new Map<string | number, OpEvent>();
      const repeated = new Set<OpEvent>();
      for (const operation of own) {
        const event = successOf(operation);
        if (event === null) continue;
        const { value, process } = event;
        if (value === null) {
          empty++;
          continue;
        }
        generated++;
        hasLargeIds ||= isLargeInteger(value);
        if (typeof value === 'number') {
          least = Math.min(least, value);
          greatest = Math.max(greatest, value);
        }
        const before = first.get(valueKey(value));
        if (before === undefined) first.set(valueKey(value), event);
        else if (!repeated.has(before)) {
          repeated.add(before);
          duplicated.add({
            severity: 0,
            message: `identifier ${formatValue(value)}${formatKeySuffix(event)} was handed out twice: to process ${before.process} at ${at(before)} and to process ${process} at ${at(event)}`,
            events: [before, event],
            evidence: { value: truncateValue(value), first: before.index, again: event.index },
          });
        }
      }
    }
    const inconclusiveReasons: string[] = [];
    if (generated === 0) inconclusiveReasons.push('no identifier was handed out');
    if (empty > 0)
      inconclusiveReasons.push(
        `expected every generate to return an identifier, got null ${empty} times`,
      );
    return createVerdict({
      checker: 'unique-ids',
      violations: { duplicated },
      inconclusiveReasons,
      validSummary: `all ${generated} identifiers are different`,
      details: {
        attempted: operations.length,
        generated,
        ...(least <= greatest && !hasLargeIds ? { least, greatest } : {}),
      },
    });
  },
};
