import type { NodeId } from '../../../core/cluster/node-id.ts';
import type { Command } from '../consensus.ts';

/**
 * A log command that changes the membership. If chosen in slot s, it takes effect from slot s + α.
 * No proposer goes more than α slots beyond its chosen prefix, so it always knows a slot's
 * configuration (Lamport, Paxos Made Simple, §3; Lamport, Malkhi and Zhou, Reconfiguring a State
 * Machine, 2010, §3.1, where this is called Rα).
 */
export interface Reconfiguration {
  readonly kind: 'members';
  readonly members: readonly NodeId[];
}

/** The members chosen in a slot. Slot 0 stands for the initial members. */
export interface ChosenMembers {
  readonly slot: number;
  readonly members: readonly NodeId[];
}

/** The configuration of all slots from `from` until the next configuration starts. */
export interface Configuration extends ChosenMembers {
  readonly from: number;
  /** The size of a majority. */
  readonly quorum: number;
}

/** The configurations that a node knows, in slot order. Obsolete ones are discarded. */
export interface Membership {
  configurations: readonly Configuration[];
  /** Every slot up to this one is chosen. */
  chosen: number;
}

/**
 * Returns whether a command is a reconfiguration. These never reach the state machine, which has no
 * similar command.
 */
export function isReconfiguration(command: Command): command is Reconfiguration {
  if (typeof command !== 'object' || command === null || !('kind' in command)) return false;
  const { kind, members } = command as Partial<Reconfiguration>;
  return kind === 'members' && isNodeIdList(members);
}

/** Returns whether the value is a list of 1 to 1,000 node IDs. */
export function isNodeIdList(value: unknown): value is readonly NodeId[] {
  if (!Array.isArray(value) || value.length === 0 || value.length > 1000) return false;
  return value.every((each) => typeof each === 'string');
}

/** Creates the configuration chosen in `slot`, which takes effect `alpha` slots later. */
export function configuration({ slot, members }: ChosenMembers, alpha: number): Configuration {
  const quorum = Math.floor(members.length / 2) + 1;
  return { slot, members, from: slot === 0 ? 1 : slot + alpha, quorum };
}

/** Records the configuration if a chosen command is a reconfiguration. Idempotent. */
export function noteChosen(
  state: Membership,
  {
    slot,
    command,
    alpha,
  }: { readonly slot: number; readonly command: Command; readonly alpha: number },
): void {
  if (!isReconfiguration(command) || slot <= latestConfiguration(state).slot) return;
  const { members } = command;
  state.configurations = [...state.configurations, configuration({ slot, members }, alpha)];
}

/**
 * Returns the configuration of a slot that is not compacted and at most α above the chosen prefix.
 */
export function configurationAt({ configurations }: Membership, slot: number): Configuration {
  for (let at = configurations.length - 1; at >= 0; at--) {
    const found = configurations[at];
    if (found !== undefined && found.from <= slot) return found;
  }
  throw new Error(
    `expected a configuration for slot ${slot}, its own and older ones are forgotten`,
  );
}

/** Returns the configuration of the next slot to be chosen. */
export function activeConfiguration(state: Membership): Configuration {
  return configurationAt(state, state.chosen + 1);
}

/**
 * Returns the configurations that govern log slots not yet chosen: the active one and any later
 * ones.
 */
export function openConfigurations(state: Membership): readonly Configuration[] {
  const { configurations } = state;
  if (configurations.length === 1) return configurations;
  return configurations.slice(configurations.indexOf(activeConfiguration(state)));
}

export function latestConfiguration({ configurations }: Membership): Configuration {
  const last = configurations.at(-1);
  if (last === undefined) throw new Error('expected a node to know some configuration');
  return last;
}

/** Returns whether the nodes include a quorum. Non-members do not count. */
export function isQuorum({ members, quorum }: Configuration, nodes: readonly NodeId[]): boolean {
  let count = 0;
  for (const node of nodes) if (members.includes(node)) count += 1;
  return count >= quorum;
}

/**
 * Returns whether the nodes are a quorum of the active configuration and of every later one, as
 * phase 1 requires.
 */
export function isQuorumOfAll(state: Membership, nodes: readonly NodeId[]): boolean {
  return openConfigurations(state).every((each) => isQuorum(each, nodes));
}

/** Returns the members of the active configuration and of all later ones, without duplicates. */
export function votersOf(state: Membership): readonly NodeId[] {
  const open = openConfigurations(state);
  const [only] = open;
  if (open.length === 1 && only !== undefined) return only.members;
  return [...new Set(open.flatMap(({ members }) => members))];
}

/** Discards the configurations that no slot above `slot` uses. */
export function forgetConfigurations(state: Membership, slot: number): void {
  const { configurations } = state;
  const needed = configurations.indexOf(configurationAt(state, slot + 1));
  if (needed > 0) state.configurations = configurations.slice(needed);
}

/** Returns the configurations that a snapshot up to this slot must carry. */
export function listSnapshotConfigurations(
  { configurations }: Membership,
  through: number,
): ChosenMembers[] {
  return configurations
    .filter(({ slot }) => slot <= through)
    .map(({ slot, members }) => ({ slot, members }));
}
