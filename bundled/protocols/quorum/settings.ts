import { type SettingSpec, type Settings, readSettings } from '../../../core/options/settings.ts';
import { resendSettings, storeSettings } from '../settings.ts';

/** Defines a setting for the size of a quorum. */
function quorumSize<const Name extends string>(
  name: Name,
  summary: string,
): SettingSpec<Name, number | 'majority' | 'all'> {
  return {
    name,
    summary,
    form: 'majority|all|N',
    expected: 'majority, all, or a number of nodes from 1 on',
    default: 'majority',
    // `all` is rare, because it is unavailable while any node is down.
    swarm: ['majority', 'majority', 'majority', 'all'],
    parse(text) {
      if (text === 'majority' || text === 'all') return text;
      return /^[1-9]\d?$/.test(text) ? Number(text) : undefined;
    },
  };
}

/** User-configurable settings of the quorum register. */
export const quorumSettings = [
  quorumSize('readQuorum', 'Responses required in the query phase of a read or write.'),
  quorumSize(
    'writeQuorum',
    'Nodes that must store a value. Reads may be stale unless the two quorums add up to more than the cluster size.',
  ),
  ...resendSettings,
  ...storeSettings,
] as const;

export interface QuorumSettings {
  readonly readQuorum: number;
  readonly writeQuorum: number;
  readonly requestTimeoutMs: number;
  readonly resendMs: number;
  readonly snapshotEntries: number;
  readonly maxPending: number;
}

/** Parses the settings. Throws on a malformed value, or on a quorum larger than the cluster. */
export function readQuorumSettings(texts: Settings, nodes: number): QuorumSettings {
  const settings = readSettings(quorumSettings, texts);
  const sizeOf = (name: 'readQuorum' | 'writeQuorum'): number => {
    const sizes = { majority: Math.floor(nodes / 2) + 1, all: nodes };
    const given = settings[name];
    const size = typeof given === 'number' ? given : sizes[given];
    if (size <= nodes) return size;
    throw new Error(`expected ${name} to be at most the number of nodes, ${nodes}, got ${size}`);
  };
  return { ...settings, readQuorum: sizeOf('readQuorum'), writeQuorum: sizeOf('writeQuorum') };
}
