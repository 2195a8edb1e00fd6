import type { OpEvent } from '../../core/history/event.ts';
import { type Tallies, createTallies, truncateValue } from '../violations.ts';
import { type Message, describeMessage } from './transactions.ts';

const kinds = [
  'lost',
  'unexpected',
  'conflicting',
  'premature',
  'backwards',
  'skipped',
  'reordered',
  'unpolled',
  // The remaining kinds are no violations, but make the verdict unknown.
  'undrained',
  'ambiguous',
  'rebalanced',
] as const;

export type AnomalyKind = (typeof kinds)[number];

/** Jepsen's client seeks in `rollback-consumer!`. See KAFKA-17582. */
export const seekAdvice = 'an abort does not move a Kafka consumer back, so the client must seek';

/** A message, and the event in which a client polled it or was given its offset. */
export interface Observation {
  readonly message: Message;
  readonly event: OpEvent;
  readonly verb: 'sent' | 'polled';
  /** Events of the other operations that show the anomaly. */
  readonly related?: readonly OpEvent[];
  /** See `HistoryViolation`. */
  readonly premises?: readonly OpEvent[];
}

/** Collects what the rules of the model find. */
export interface Anomalies {
  readonly tallies: Tallies<AnomalyKind>;
  readonly formatTime: (event: OpEvent) => string;
  /** Adds a violation whose sentence is the observation, followed by the reason. */
  report(kind: AnomalyKind, observation: Observation, reason: string): void;
}

export function createAnomalies(formatTime: (event: OpEvent) => string): Anomalies {
  const tallies = createTallies(...kinds);
  return {
    tallies,
    formatTime,
    report(kind, { message, event, verb, related = [], premises = [] }, reason) {
      const { key, offset, value } = message;
      tallies[kind].add({
        severity: 0,
        message: `process ${event.process} ${verb} ${describeMessage(message)} at ${formatTime(event)}, ${reason}`,
        events: [...related.filter((other) => other !== event), event],
        premises,
        evidence: { key, offset, value: truncateValue(value), index: event.index },
      });
    },
  };
}
