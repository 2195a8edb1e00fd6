import { linearizable } from '../../../checkers/linearizability/index.ts';
import { createBundledModel } from '../../../checkers/models/index.ts';
import { listAppend } from '../../../checkers/transactions/list-append.ts';
import type { Checker } from '../../../core/verdict/checker.ts';
import type { HistoryKind } from './history-options.ts';

const modelNames: Readonly<Partial<Record<HistoryKind, string>>> = {
  register: 'cas-register',
  kv: 'cas-register',
  queue: 'fifo-queue',
};

/** Creates the checker for generated histories of this kind. */
export function createChecker(kind: HistoryKind): Checker {
  if (kind === 'list-append') return listAppend();
  return linearizable(createBundledModel(modelNames[kind] ?? kind));
}
