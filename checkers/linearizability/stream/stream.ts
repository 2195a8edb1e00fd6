import type { CheckContext, CheckStream } from '../../../core/verdict/checker.ts';
import { type OpEvent, isFaultEvent } from '../../../core/history/event.ts';
import type { Verdict } from '../../../core/verdict/verdict.ts';
import { messageOf } from '../../../core/message-of.ts';
import { attempt } from '../../attempt.ts';
import type { Model } from '../../models/model.ts';
import { type FailedCas, createUnknownOperationError } from '../partition.ts';
import type { LivePartition } from './live-partition.ts';
import { type LivePartitions, createLivePartitions } from './live-partitions.ts';
import { toPendingOperation, createOpenCalls } from './open-calls.ts';
import { buildStreamCounterexample } from './stream-failure.ts';
import { createStreamVerdicts } from './stream-verdict.ts';

export interface StreamOptions {
  readonly model: Model;
  readonly failedCas: FailedCas;
  readonly context: CheckContext & { readonly maxSteps: number; readonly maxMemoryMb: number };
}

/** Maximum number of buffered events in all partitions. */
const maxBufferedEvents = 200_000;

/**
 * Checks a history event by event, with a breadth-first search per partition. An event is checked
 * once all earlier operations of its partition have completed, because only then are their results
 * known. An operation that blocks too many events is treated as indeterminate. That allows more
 * orders, so `invalid` is still correct, but `valid` becomes `unknown`. Some steps per return are
 * free, because a run may be arbitrarily long.
 */
export function createStream({ model, failedCas, context }: StreamOptions): CheckStream {
  const { maxSteps, maxMemoryMb } = context;
  const limits = `${maxSteps} steps and ${maxMemoryMb} MB`;
  const known = new Set(model.operations);
  const budget = { stepsLeft: maxSteps, stepsTaken: 0, maxBytes: maxMemoryMb * 1e6 };
  const parts = createLivePartitions({ model, failedCas, budget });
  const calls = createOpenCalls(model);
  const verdicts = createStreamVerdicts(model, parts, budget);
  let violation: Verdict | null = null;
  /** The first reason why the verdict cannot be `valid`. */
  let inconclusiveReason: string | null = null;
  let isBroken = false;

  const advance = (part: LivePartition | null): void => {
    if (part === null) return;
    parts.advance(part);
    const { failure, outcome } = part.checker;
    if (failure !== null) {
      violation ??= attempt(
        () =>
          verdicts.invalid(buildStreamCounterexample(model, failure, { key: part.key, failedCas })),
        (reason) => verdicts.unexplained(part.key, reason),
      );
    }
    if (outcome === 'too-hard')
      inconclusiveReason ??= `${limits} were not enough for ${nameOf(part)}`;
  };
  const processEvent = (event: OpEvent): void => {
    const { process, phase } = event;
    if (!known.has(event.op)) throw createUnknownOperationError(model, event);
    if (phase === 'ok') advance(calls.end(process, 'returned', event));
    else if (phase === 'fail') advance(calls.end(process, 'failed', event));
    else advance(calls.end(process, 'crashed'));
    if (phase !== 'invoke') return;
    const part = parts.of(model.partition(toPendingOperation(event)));
    calls.begin(event, part);
    advance(part);
    if (parts.held() <= maxBufferedEvents) return;
    inconclusiveReason ??= `more than ${maxBufferedEvents} events had to wait for operations that did not end, and the check continued without them`;
    stopWaiting(parts, advance);
  };
  /** An exception in the model is not a violation by the system. */
  const unlessBroken = (work: () => void): void => {
    if (violation !== null || isBroken) return;
    try {
      work();
    } catch (error) {
      isBroken = true;
      inconclusiveReason = `not checked: ${messageOf(error)}`;
    }
  };
  return {
    next(event) {
      if (!isFaultEvent(event)) unlessBroken(() => processEvent(event));
      return violation;
    },
    end() {
      for (const process of calls.processes()) {
        unlessBroken(() => advance(calls.end(process, 'crashed')));
      }
      return (
        violation ??
        (inconclusiveReason === null ? verdicts.valid() : verdicts.unknown(inconclusiveReason))
      );
    },
  };
}

function nameOf({ key }: LivePartition): string {
  return key === null ? 'the history' : `key ${key}`;
}

/** Gives up on blocking operations until the buffers are half empty. */
function stopWaiting(parts: LivePartitions, advance: (part: LivePartition) => void): void {
  for (const part of parts.waiting()) {
    while (part.held() > 0 && parts.held() > maxBufferedEvents / 2) {
      part.giveUpWaiting();
      advance(part);
    }
  }
}
