import type { OpEvent } from '../../core/history/event.ts';
import type { JsonObject } from '../../core/json.ts';
import type { ReadOptions } from '../events/read-options.ts';
import { FieldAudit } from '../mapping/field-audit.ts';
import { InputReport } from '../mapping/input-report.ts';
import { publishInputReport } from '../events/publish-input-report.ts';
import { FileTotals, type RecordContext } from '../mapping/file-totals.ts';

/** Every field of an `OpEvent`. The type makes a new field a compile error here. */
const eventFields: Readonly<Record<keyof OpEvent, true>> = {
  index: true,
  timeNs: true,
  dueNs: true,
  timedOutNs: true,
  process: true,
  phase: true,
  op: true,
  key: true,
  value: true,
  reason: true,
  mayBeRefusal: true,
  isUnparsed: true,
  isFromLeader: true,
  error: true,
  node: true,
  raw: true,
  final: true,
  stage: true,
};

export interface NativeAudit {
  take(record: JsonObject, line: number): void;
  finish(): void;
}

/**
 * Creates an audit that is fed the records of a history in dtest's own format, which needs no
 * mapping, and reports the fields and values that it does not recognize.
 */
export function createNativeAudit(options: ReadOptions): NativeAudit {
  const totals = new FileTotals();
  const audit = new FieldAudit({
    dialect: 'jepsen',
    fields: [],
    settled: [...Object.keys(eventFields), ...(options.mapping?.ignore ?? [])],
  });
  return {
    take(record, line) {
      const { process, phase, op, key, value } = record;
      if (process === 'nemesis' || typeof op !== 'string') return;
      const isInvocation = phase === 'invoke';
      const context: RecordContext = {
        line,
        isInvocation,
        isCompletion: !isInvocation,
        isOk: phase === 'ok',
        isOutcomeAssumed: false,
        process,
        op,
        key,
        input: value,
        output: value,
        missingTime: undefined,
      };
      totals.count(context);
      if (audit.needsInspection(record)) audit.inspect(record, context);
    },
    finish() {
      const inputReport = new InputReport();
      audit.finish(totals, inputReport);
      publishInputReport(inputReport, options);
    },
  };
}
