import { assertKnown } from '../../core/options/nearest.ts';
import type { StatementMoment } from '../../core/system/statement.ts';
import { resolveStatementFault } from '../../nemesis/statement-actions.ts';

/** A fault that can occur at a statement. */
export interface FaultKind {
  readonly name: FaultName;
  readonly moment: StatementMoment;
  /** The mark in a trace. */
  readonly effect: string;
}

const faultNames = [
  ...['reset', 'close', 'idle-close', 'failover', 'conflict'],
  ...['kill', 'pause', 'delay', 'duplicate', 'read-only'],
] as const satisfies readonly string[];

type FaultName = (typeof faultNames)[number];

/** In the order in which they are tried: first those that find most, and last those that wait. */
export const faultKinds: readonly FaultKind[] = [
  { name: 'reset', moment: 'after', effect: 'applied, but the reply was lost (RST)' },
  { name: 'idle-close', moment: 'after', effect: 'the connection ended after the reply (FIN)' },
  { name: 'reset', moment: 'before', effect: 'not sent: the connection broke (RST)' },
  { name: 'close', moment: 'after', effect: 'applied, but the reply was lost (FIN)' },
  { name: 'conflict', moment: 'before', effect: 'failed with a conflict' },
  { name: 'failover', moment: 'after', effect: 'applied, but a failover hid the reply' },
  { name: 'failover', moment: 'before', effect: 'refused, as in a failover' },
  { name: 'close', moment: 'before', effect: 'not sent: the connection ended (FIN)' },
  { name: 'duplicate', moment: 'before', effect: 'delivered twice' },
  { name: 'read-only', moment: 'before', effect: 'refused by a demoted primary' },
  { name: 'delay', moment: 'before', effect: 'delayed on its way' },
  { name: 'kill', moment: 'after', effect: 'applied, then the caller was killed' },
  { name: 'kill', moment: 'before', effect: 'not sent: the caller was killed' },
  { name: 'delay', moment: 'after', effect: 'applied, but the reply was delayed' },
  { name: 'pause', moment: 'after', effect: 'applied, then the caller was paused' },
];

/** Not every request is meant to be idempotent, and not every Redis has replicas. */
const optionalFaults: readonly FaultName[] = ['duplicate', 'read-only'];

/** Resolves `--faults`. */
export function selectFaults(given: readonly string[]): readonly FaultKind[] {
  const names = given.map(resolveFault);
  assertKnown(names, [...faultNames, 'default', 'none'], 'faults');
  return faultKinds.filter(
    ({ name }) =>
      names.includes(name) || (names.includes('default') && !optionalFaults.includes(name)),
  );
}

/** The faults of a group leave the same data behind. */
export function getFaultGroup({ name, moment }: FaultKind): FaultName | 'lost reply' | 'not sent' {
  if (!['reset', 'close', 'failover'].includes(name)) return name === 'pause' ? 'delay' : name;
  return moment === 'after' ? 'lost reply' : 'not sent';
}

export function resolveFault(name: string): string {
  return resolveStatementFault(name, faultNames);
}
