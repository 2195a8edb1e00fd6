import type { NodeExit } from '../../core/cluster/incarnation.ts';
import type { Judgment } from '../../core/verdict/finding.ts';
import { type JudgedCrash, type ObservedCrash, observeExits } from '../verdict/crashes.ts';

/** Observes a process of n1 that has served from 5 s on, and ends in this way at 10 s. */
export function observeExit(exit: Partial<NodeExit> = {}): ObservedCrash {
  const times = { startNs: 5e9, respondedNs: 5e9, endNs: 10e9 };
  const incarnation = { node: 'n1', ...times, exit: { code: 1, signal: null, log: '', ...exit } };
  return observeExits(incarnation)[0] as ObservedCrash;
}

export function createCrash(judgment: Judgment): JudgedCrash {
  return { ...observeExit(), judgment };
}
