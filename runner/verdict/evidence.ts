// What a run has exercised, as entries of the record of obligations.
import { isFaultEvent } from '../../core/history/event.ts';
import type { ValueUse } from '../clients/value-places.ts';
import type { Plan, RunStats } from '../../core/run/run.ts';
import {
  type RecordEntry,
  createUntried,
  declarationNames,
  nameSize,
} from '../../core/verdict/obligations.ts';
import { listReturnedSizes } from '../clients/long-values.ts';
import type { Execution } from '../execution.ts';
import { findMostCommonError } from './most-common-error.ts';

/** Every run owes a success of each operation that its main phase has sent. */
export function listOperationEvidence({ byOp }: RunStats, { history }: Execution): RecordEntry[] {
  const sent = Object.entries(byOp).map(([name, { ok, fail, info }]): RecordEntry => {
    const entry = { kind: 'operation', name, isRequired: true } as const;
    if (ok > 0) return { ...entry, exercised: 1 };
    const error = findMostCommonError(history, new Set([name]));
    const cause = error === null ? '' : `; most common error: ${error}`;
    const explanation = `no ${name} ever succeeded (${fail} failed, ${info} unknown)${cause}`;
    return { ...entry, exercised: 0, reason: `it never succeeded${cause}`, explanation };
  });
  if (sent.length === 0) {
    const explanation = 'no operation was executed';
    return [{ kind: 'operation', name: 'operations', isRequired: true, exercised: 0, explanation }];
  }
  // Some workloads send an operation only before or after their main phase.
  const others = new Set<string>();
  for (const event of history.events()) {
    if (!isFaultEvent(event) && event.phase === 'ok' && !(event.op in byOp)) others.add(event.op);
  }
  return [...sent, ...[...others].map((name) => createExercised('operation', name))];
}

/** A size counts once a read has returned a text of that size. */
export function listSizeEvidence(
  { valueSizes }: Plan,
  { history }: Execution,
  workload: ValueUse = {},
): RecordEntry[] {
  if (valueSizes === undefined) return [];
  const returned = listReturnedSizes(history, valueSizes, workload);
  return valueSizes.map((size) =>
    returned.has(size)
      ? createExercised('size', nameSize(size))
      : createUntried(nameSize(size), 'none was written and then read back', 'size'),
  );
}

/** Has an entry for each declaration that took effect. */
export function listDeclarationEvidence(execution: Execution): RecordEntry[] {
  const { logs, comparedReports: { terms = 0, hashes = 0 } = {} } = execution;
  return [
    ...(terms > 0 ? [createExercised('declaration', declarationNames.terms)] : []),
    ...(hashes > 0 ? [createExercised('declaration', declarationNames.hashes)] : []),
    ...(hasLeaderRead(execution)
      ? [createExercised('declaration', declarationNames.leaderReads)]
      : []),
    ...(logs?.matched ?? []).map((each) =>
      createExercised('declaration', declarationNames.logs(each)),
    ),
  ];
}

function hasLeaderRead({ history }: Execution): boolean {
  for (const event of history.events())
    if (!isFaultEvent(event) && event.isFromLeader === true) return true;
  return false;
}

function createExercised(kind: RecordEntry['kind'], name: string): RecordEntry {
  return { kind, name, isRequired: false, exercised: 1 };
}
