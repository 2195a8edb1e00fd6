import { sendBatches } from './batches.ts';
import type { Leading } from './leading.ts';
import { activeConfiguration, isQuorumOfAll, latestConfiguration, votersOf } from './membership.ts';
import { chooseRecoveredValue } from './recovered-value.ts';
import { entryAt, compactThrough, lastSlot } from './slot-log.ts';
import { type StepContext, rejectAdminRequest, sendEarly } from './step-context.ts';

/**
 * Prepares a newly chosen configuration. Nothing is proposed in its slots until a quorum of its
 * members has promised, because only they know what earlier leaders proposed there. The old
 * configuration's remaining slots are filled with no-ops, so that the change does not wait for
 * clients.
 */
export function enterConfigurations(context: StepContext, role: Leading): void {
  const { state } = context;
  const configuration = activeConfiguration(state);
  if (configuration !== role.entered.configuration) {
    role.entered = { configuration, round: role.round + 1 };
  }
  const { slot, from } = latestConfiguration(state);
  if (slot === role.askedSlot) return;
  role.askedSlot = slot;
  prepareNewVoters(context, role);
  for (; role.nextSlot < from; role.nextSlot++) {
    role.queue.push(null);
    state.counters.noops += 1;
  }
  sendBatches(context, role);
}

/** Resends the prepare to voters that have not promised yet. */
export function resendPrepare(context: StepContext, { ballot, promises, released }: Leading): void {
  const { state } = context;
  if (isQuorumOfAll(state, promises.nodes)) return;
  for (const node of votersOf(state)) {
    const from = promises.pages[node] ?? 0;
    if (from > 0) sendEarly(context, node, { kind: 'prepare', ballot, from, released });
  }
}

/**
 * Applies a late promise, which may report chosen values for slots that this leader has not sent
 * yet. They replace the queued commands, which then never enter any log. A membership change among
 * them is aborted, because it would otherwise block all later ones.
 */
export function recoverUnsent(context: StepContext, role: Leading): void {
  const { state } = context;
  const { reports } = role.promises;
  const firstSlot = role.nextSlot - role.queue.length;
  for (let slot = firstSlot; slot <= lastSlot(reports); slot++) {
    if (slot < role.nextSlot && entryAt(reports, slot) === undefined) continue;
    role.queue[slot - firstSlot] = chooseRecoveredValue(state, reports, slot);
    role.nextSlot = Math.max(role.nextSlot, slot + 1);
    role.barrier = Math.max(role.barrier, slot);
    if (role.change?.slot === slot) {
      rejectAdminRequest(context, role.change.id, 'gave-up');
      role.change = undefined;
    }
  }
}

function prepareNewVoters(context: StepContext, role: Leading): void {
  const { state } = context;
  const { nodes, pages, reports } = role.promises;
  compactThrough(reports, state.chosen);
  for (const node of votersOf(state)) {
    if (!nodes.includes(node)) pages[node] = state.chosen + 1;
  }
  resendPrepare(context, role);
}
