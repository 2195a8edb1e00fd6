import type { NodeId } from '../../../core/cluster/node-id.ts';
import { takeSnapshot } from '../kv/index.ts';
import { isValidMembership } from '../members.ts';
import type { Handover, Membership, HandoverAck } from './messages.ts';
import { enqueue } from './outbox.ts';
import { applyAndLog } from './records.ts';
import { type StepContext, isSuspected } from './state.ts';

/**
 * Adopts a membership if it is newer and valid, recomputes the owners of the hash slots, and
 * schedules an immediate heartbeat to gossip it and move the slots.
 */
export function adoptMembership({ state, nowMs, place }: StepContext, roster: Membership): void {
  const { version, by } = state.roster;
  const isNewer = roster.version > version || (roster.version === version && roster.by > by);
  if (!isNewer || !isValidMembership(roster.members, state.nodes)) return;
  applyAndLog(state, { kind: 'roster', roster });
  state.owners = place(state, roster.members);
  state.heartbeatAtMs = nowMs;
}

/**
 * Sends the hash slots (groups of keys) that now belong to other nodes to their owners, and resends
 * unconfirmed handovers. A node stops serving a slot before sending it and never reverses that, so
 * no slot has two owners even if memberships differ.
 */
export function handOverSlots(context: StepContext): void {
  const { state } = context;
  state.slots.forEach((held, slot) => {
    const heir = held.heir ?? state.owners[slot] ?? state.self;
    if (held.keys === null || heir === state.self || isSuspected(context, heir)) return;
    const isNew = held.heir === null;
    const moving = { slot, epoch: held.epoch + (isNew ? 1 : 0), keys: takeSnapshot(held.keys) };
    if (isNew) applyAndLog(state, { kind: 'slot', ...moving, heir });
    state.counters[isNew ? 'slotsGiven' : 'resends'] += 1;
    enqueue(state, heir, { kind: 'handover', ...moving });
  });
}

/** Takes over a hash slot and its keys if the epoch is newer. Always acknowledges. */
export function acceptHandover(
  { state }: StepContext,
  from: NodeId,
  { slot, epoch, keys }: Handover,
): void {
  if (epoch > (state.slots[slot]?.epoch ?? Infinity)) {
    applyAndLog(state, { kind: 'slot', slot, epoch, keys, heir: null });
    state.counters.slotsTaken += 1;
  }
  enqueue(state, from, { kind: 'taken', slot, epoch });
}

/**
 * Deletes this node's copy of a hash slot (a group of keys) once the new owner has acknowledged
 * that the handover is durable.
 */
export function dropCopy({ state }: StepContext, from: NodeId, { slot, epoch }: HandoverAck): void {
  const held = state.slots[slot];
  if (held?.heir !== from || held.epoch !== epoch) return;
  applyAndLog(state, { kind: 'slot', slot, epoch, keys: null, heir: null });
  state.counters.slotsDropped += 1;
}
