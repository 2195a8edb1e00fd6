import { assertKnown } from '../core/nearest.ts';
import type { StatementAction, StatementMoment } from '../core/statement.ts';

/** A fault that can occur at a statement. */
export interface FaultKind {
  readonly name: FaultName;
  readonly moment: StatementMoment;
  /** What the proxy does. Absent if the fault acts on a process or on an idle connection. */
  readonly action?: StatementAction;
  /** The mark in a trace. */
  readonly effect: string;
}

const faultNames = [
  ...['reset', 'close', 'idle-close', 'failover', 'conflict'],
  ...['kill', 'pause', 'delay', 'duplicate'],
] as const satisfies readonly string[];

type FaultName = (typeof faultNames)[number];

const reset = { kind: 'reset' } as const;
const close = { kind: 'close' } as const;
const failover = { kind: 'fail', failure: 'failover' } as const;
const conflict = { kind: 'fail', failure: 'conflict' } as const;

/** In the order in which they are tried: first those that find most, and last those that wait. */
export const faultKinds: readonly FaultKind[] = [
  {
    name: 'reset',
    moment: 'after',
    action: reset,
    effect: 'applied, but the reply was lost (RST)',
  },
  { name: 'idle-close', moment: 'after', effect: 'the connection ended after the reply (FIN)' },
  {
    name: 'reset',
    moment: 'before',
    action: reset,
    effect: 'not sent: the connection broke (RST)',
  },
  {
    name: 'close',
    moment: 'after',
    action: close,
    effect: 'applied, but the reply was lost (FIN)',
  },
  { name: 'conflict', moment: 'before', action: conflict, effect: 'failed with a conflict' },
  { name: 'kill', moment: 'after', effect: 'applied, then the caller was killed' },
  {
    name: 'failover',
    moment: 'after',
    action: failover,
    effect: 'applied, but a failover hid the reply',
  },
  { name: 'failover', moment: 'before', action: failover, effect: 'refused, as in a failover' },
  {
    name: 'close',
    moment: 'before',
    action: close,
    effect: 'not sent: the connection ended (FIN)',
  },
  { name: 'duplicate', moment: 'before', action: { kind: 'duplicate' }, effect: 'delivered twice' },
  { name: 'kill', moment: 'before', effect: 'not sent: the caller was killed' },
  { name: 'delay', moment: 'after', effect: 'applied, but the reply was delayed' },
  { name: 'pause', moment: 'after', effect: 'applied, then the caller was paused' },
  { name: 'delay', moment: 'before', effect: 'delayed on its way' },
];

/** Resolves `--faults`. Not every request is meant to be idempotent, so `duplicate` must be named. */
export function selectFaults(names: readonly string[]): readonly FaultKind[] {
  assertKnown(names, [...faultNames, 'default', 'none'], 'faults');
  return faultKinds.filter(
    ({ name }) => names.includes(name) || (names.includes('default') && name !== 'duplicate'),
  );
}
