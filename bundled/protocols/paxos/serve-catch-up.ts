import type { NodeId } from '../../../core/cluster/node-id.ts';
import type { MessageOf } from './messages.ts';
import { paginate } from './page.ts';
import { chosenValues } from './records.ts';
import { entryAt } from './slot-log.ts';
import { type StepContext, sendEarly } from './step-context.ts';

/**
 * Serves a catch-up request from the chosen prefix, or from the snapshot if those slots are
 * compacted.
 */
export function onCatchUp(
  context: StepContext,
  from: NodeId,
  message: MessageOf<'catch-up'>,
): void {
  const { state } = context;
  if (message.from <= state.log.base) {
    sendSnapshot(context, from, message);
    return;
  }
  if (state.chosen < message.from) return;
  const { log, chosen, settings } = state;
  const pages = paginate({
    from: message.from,
    until: chosen,
    maxBatch: settings.maxBatch,
    maxPages: settings.pipeline,
    isNoOp: (slot) => entryAt(log, slot)?.command === null,
  });
  for (const page of pages) {
    const values = chosenValues(log, page.from, page.through);
    sendEarly(context, from, { kind: 'chosen', from: page.from, goesOn: page.goesOn, values });
  }
}

/** Sends the requested chunk, or the first chunk if the request refers to a different snapshot. */
function sendSnapshot(context: StepContext, to: NodeId, message: MessageOf<'catch-up'>): void {
  const { snapshot, settings, counters } = context.state;
  if (snapshot === undefined) return;
  const { index, machine, meta: members } = snapshot;
  const goesOn = message.index === index && message.offset < machine.length;
  const offset = goesOn ? message.offset : 0;
  if (offset === 0) counters.snapshotsSent += 1;
  const bytes = machine.slice(offset, offset + settings.snapshotChunk);
  const total = machine.length;
  sendEarly(context, to, { kind: 'snapshot', index, offset, total, bytes, members });
}
