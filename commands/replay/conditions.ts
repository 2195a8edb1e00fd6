import {
  type Condition,
  adaptCondition,
  met,
  notEstablished,
  requireEvidence,
  violated,
} from '../../core/verdict/decision.ts';
import { shellQuote } from '../../core/host/shell-quote.ts';
import type { Validity } from '../../core/verdict/verdict.ts';
import { count, duration, plural } from '../../reports/format.ts';
import type { LostFault } from '../../runner/schedule/schedule.ts';
import { workFinished } from '../../runner/verdict/shared-conditions.ts';
import {
  type Confirmation,
  describeConfirmation,
  isConfirmed,
} from '../shared/bugs/confirmation.ts';

// A replay is valid if it meets every condition below.

export interface RepetitionFacts {
  readonly valid: Validity;
  readonly reason: string;
  readonly interrupted: boolean;
  /** The recorded operations that it did not send. */
  readonly unsent: number;
}

export interface ReplayFacts {
  /** The value of `--times`. */
  readonly times: number;
  readonly repetitions: readonly RepetitionFacts[];
  readonly losses: readonly LostFault[];
  /** The file with the faults of the record, including the lost ones. */
  readonly schedulePath: string | undefined;
  /** The version that saved a simulated failure, if its seed now gives another run. */
  readonly divergedFrom: string | undefined;
  /** Present if the saved failure did not recur, and other runs had to show that it is gone. */
  readonly confirmation?: Confirmation | undefined;
  /** Present if one of those runs could not finish. */
  readonly whyAborted?: string | undefined;
}

/** The runs' own conditions include that each followed its schedule. */
export const everyRunIsValid: Condition<ReplayFacts> = {
  id: 'every-run-is-valid',
  assess({ repetitions }) {
    const failed = repetitions.find(({ valid }) => valid === 'invalid');
    if (failed !== undefined) return violated(failed.reason);
    const unknown = repetitions.find(({ valid }) => valid !== 'valid');
    return unknown === undefined ? met : notEstablished(unknown.reason);
  },
};

/** In order of precedence for the headline. */
export const replayConditions: readonly Condition<ReplayFacts>[] = [
  adaptCondition(
    workFinished,
    ({ times, repetitions }: ReplayFacts) => {
      const done = repetitions.filter(({ interrupted }) => !interrupted).length;
      return { unit: 'repetition', done, planned: times, isInterrupted: done < times };
    },
    'every-repetition-ran',
  ),
  requireEvidence('every-fault-was-carried-over', describeLosses),
  requireEvidence('seed-gave-the-same-run', ({ divergedFrom }) =>
    divergedFrom === undefined
      ? []
      : [
          `the saved failure did not recur, but its seed now gives another run, so this does not show a fix; replay it with the code that saved it (${divergedFrom}), or search for it with dtest campaign; a bug that dtest remember has written down survives such changes`,
        ],
  ),
  everyRunIsValid,
  requireEvidence('other-seeds-passed', ({ confirmation, whyAborted }) =>
    confirmation === undefined || isConfirmed(confirmation)
      ? []
      : [whyAborted ?? describeConfirmation(confirmation)],
  ),
  requireEvidence('every-operation-was-sent', ({ repetitions }) => {
    const unsent = Math.max(0, ...repetitions.map((each) => each.unsent));
    if (unsent === 0) return [];
    return [
      `a replay ran out of time with ${plural(unsent, 'operation')} still unsent; replay a shorter part of the history, or a run that dtest shrink has reduced`,
    ];
  }),
];

function describeLosses({ losses, schedulePath = 'FILE' }: ReplayFacts): string[] {
  if (losses.length === 0) return [];
  const names = [...new Set(losses.map(({ fault }) => fault))].slice(0, maxListed).join(', ');
  return [
    `the replay lacks ${plural(losses.length, 'fault')} of the record (${names}); edit its schedule, and pass it back with --nemesis-file ${shellQuote(schedulePath)}`,
  ];
}

const maxListed = 3;

/** Describes the lost faults, with one phrase for each name and reason. */
export function summarizeLosses(losses: readonly LostFault[]): string[] {
  return [...Map.groupBy(losses, ({ fault, why }) => `${fault} ${why}`).values()].map((group) => {
    const [{ fault, why }] = group as [LostFault];
    const times = group
      .slice(0, maxListed)
      .map(({ atMs }) => (atMs === undefined ? 'the end' : duration(atMs)));
    const others = group.length > maxListed ? ` and ${count(group.length - maxListed)} more` : '';
    return `the fault "${fault}" at ${times.join(', ')}${others}, because ${why}`;
  });
}
