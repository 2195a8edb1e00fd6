import type { KeyContent } from '../../core/state-summary.ts';
import type { FollowedWrite } from '../../reports/explanation/provenance.ts';
import type { WriteChange } from '../../reports/explanation/run-trace.ts';
import {
  decodeStoredValue,
  encodeAppended,
  encodeKey,
  encodeValue,
} from '../../systems/json-bytes.ts';

/** Returns what happened to the followed writes in a node's last step. */
export type WriteFollower = (node: string, state: unknown) => Omit<WriteChange, 'timeNs'>[];

interface Sighting {
  /** Identifies the node's incarnation. */
  readonly state: unknown;
  readonly stage: 'prepared' | 'applied' | 'absent';
  readonly stored: string | undefined;
}

/** Creates a function that finds the followed writes in the nodes' states. */
export function createWriteFollower(
  writes: readonly FollowedWrite[],
  readKey: (state: unknown, key: string) => KeyContent,
): WriteFollower {
  const followed = writes.map((write) => ({
    write,
    key: encodeKey(write.key),
    bytes: write.isElement ? encodeAppended(write.value) : encodeValue(write.value),
    sightings: new Map<string, Sighting>(),
  }));
  return (node, state) =>
    followed.flatMap(({ write, key, bytes, sightings }): ReturnType<WriteFollower> => {
      const { stored, prepared = [] } = readKey(state, key);
      const isApplied = write.isElement ? `\n${stored}`.includes(`\n${bytes}`) : stored === bytes;
      const stage = isApplied ? 'applied' : prepared.includes(bytes) ? 'prepared' : 'absent';
      const before = sightings.get(node);
      sightings.set(node, { state, stage, stored });
      if (stage === (before?.stage ?? 'absent')) return [];
      if (stage !== 'absent') return [{ write, node, change: stage }];
      // A restarted node has yet to apply its log again.
      if (before === undefined || before.state !== state) return [];
      if (before.stage === 'prepared') {
        // One step may apply a value and overwrite it.
        return write.isElement || stored === before.stored
          ? [{ write, node, change: 'aborted' }]
          : [];
      }
      if (write.isElement || stored === undefined) return [{ write, node, change: 'removed' }];
      return [{ write, node, change: 'overwritten', by: decodeStoredValue(stored) }];
    });
}
