import type { PlantedBugEntry } from '../../core/protocol/bug.ts';
import type { Protocol } from '../../core/protocol/protocol.ts';
import type { SettingSpec, Settings } from '../../core/options/settings.ts';

/** A protocol with opaque state and message types. */
export type AnyProtocol = Protocol<unknown, unknown>;

/** A bug planted in a store's protocol code. */
export interface PlantedBug extends PlantedBugEntry {
  readonly protocol: () => AnyProtocol;
}

/** A bundled store: its correct protocol, its settings and its planted bugs. */
export interface Store {
  readonly protocol: AnyProtocol;
  readonly settings: readonly SettingSpec[];
  readonly bugs: readonly PlantedBug[];
  /**
   * Whether clients can retry writes safely by using sequence numbers. Disk and client bugs can
   * also be planted in such stores.
   */
  readonly hasSessions: boolean;
  /** Whether the store supports membership changes and leadership transfer. */
  readonly isAdministrable: boolean;
  /** Whether all nodes are equal, so that there is no leadership to transfer or to attack. */
  readonly hasNoLeader?: boolean;
}

/**
 * Returns the protocol that nodes run with these settings. A bug that is planted elsewhere, such as
 * in the WAL or the client, leaves the protocol unchanged.
 */
export function selectProtocol({ protocol, bugs }: Store, { bug }: Settings): AnyProtocol {
  return bugs.find(({ name }) => name === bug)?.protocol() ?? protocol;
}
