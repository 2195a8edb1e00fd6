import type { NodeId } from '../../core/cluster/node-id.ts';
import { type SettingSpec, readSettings } from '../../core/options/settings.ts';
import type { ConsensusOptions } from './consensus.ts';

/** Must have the same value on every node, including non-members. */
export const membersSetting: SettingSpec<'members', string> = {
  name: 'members',
  summary: 'Initial voters: a comma-separated list, or all. The other nodes wait to be added.',
  form: 'all|n1,n2,…',
  expected: 'all, or names of nodes with commas between',
  default: 'all',
  swarm: [],
  // A membership change can add nodes only if some start as non-members.
  wideSwarmAmong: (nodes) =>
    [1, 3, 3, 3, 4].map((count) => (count < nodes.length ? nodes.slice(0, count).join() : 'all')),
  parse: (text) => (text.trim() === '' ? undefined : text),
};

/** Returns the voters of the initial configuration. */
export function initialMembers({
  nodes,
  settings,
}: Pick<ConsensusOptions, 'nodes' | 'settings'>): readonly NodeId[] {
  const { members } = readSettings([membersSetting], settings);
  if (members === 'all') return nodes;
  const listed = members.split(',').map((each) => each.trim());
  if (isValidMembership(listed, nodes)) return listed;
  const known = nodes.join(', ');
  throw new Error(
    `expected the setting members to list some of ${known}, or to be all, got '${members}'`,
  );
}

/** Returns whether `listed` is a non-empty subset of `nodes` without duplicates. */
export function isValidMembership(listed: readonly NodeId[], nodes: readonly NodeId[]): boolean {
  const distinct = new Set(listed);
  if (distinct.size !== listed.length || listed.length === 0) return false;
  return listed.every((each) => nodes.includes(each));
}

export function isSameSet(one: readonly NodeId[], other: readonly NodeId[]): boolean {
  return one.length === other.length && one.every((each) => other.includes(each));
}
