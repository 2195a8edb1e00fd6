import type { TimedOperation } from '../../../../checkers/linearizability/operations.ts';
import { phaseCodes } from '../../../../results/op-log/codes.ts';
import type { Columns } from '../../../../results/op-log/columns.ts';
import { decodeReadResult, isRead } from '../../../../results/op-log/rows.ts';

/**
 * Converts rows to the checker's input. It omits failed operations, which had no effect, and
 * indeterminate reads, which constrain nothing.
 */
export function toTimedOperations(columns: Columns, rows: Uint32Array): TimedOperation[] {
  const { phase, callNs, endNs, process, value, result } = columns;
  const operations: TimedOperation[] = [];
  for (const at of rows) {
    const isOk = phase[at] === phaseCodes.ok;
    const reads = isRead(columns, at);
    if (phase[at] === phaseCodes.fail || (reads && !isOk)) continue;
    operations.push({
      operation: {
        process: process[at] ?? 0,
        op: reads ? 'read' : 'write',
        key: null,
        input: reads ? null : (value[at] ?? 0),
        output: reads ? decodeReadResult(result[at] ?? -1) : null,
        phase: isOk ? 'ok' : 'info',
      },
      calledAt: callNs[at] ?? 0,
      returnedAt: isOk ? (endNs[at] ?? Infinity) : Infinity,
    });
  }
  return operations;
}
