import type { SettingSpec } from '../../core/options/settings.ts';
import type { ConsensusBug, ReplicaBug } from './bug.ts';
import type { Consensus } from './consensus.ts';
import { replicate } from './replica/index.ts';
import { replicaSettings } from './replica/settings.ts';
import type { Store } from './store.ts';

/**
 * Creates a replicated key-value store on a consensus protocol, with the settings and planted bugs
 * of both layers.
 */
export function createConsensusStore<State, Message>(
  consensus: Consensus<State, Message>,
  {
    settings,
    consensusBugs,
    storeBugs,
    isAdministrable = true,
  }: {
    readonly settings: readonly SettingSpec[];
    readonly consensusBugs: readonly ConsensusBug<State, Message>[];
    readonly storeBugs: readonly ReplicaBug[];
    readonly isAdministrable?: boolean;
  },
): Store {
  return {
    protocol: replicate(consensus),
    hasSessions: true,
    isAdministrable,
    settings: [...replicaSettings, ...settings],
    bugs: [
      ...consensusBugs.map((bug) => ({ ...bug, protocol: () => replicate(bug.plant(consensus)) })),
      ...storeBugs.map((bug) => ({ ...bug, protocol: () => bug.plant(consensus) })),
    ],
  };
}
