// Puts a subject in the place of the world `local`. dtest then plans and judges as it does for real
// processes, while the nodes exist only in memory and their time is virtual.
import { type WorldTraits, worldTraits } from '../../../core/cluster/world-table.ts';
import type { CreateWorld } from '../../../core/cluster/world.ts';
import { rngOf } from '../../../core/math/rng.ts';
import { createSimulation } from '../../../worlds/simulator/virtual-time.ts';
import type { Subject } from '../case.ts';
import { type ClusterOptions, SubjectCluster } from './cluster.ts';
import type { CommandClock } from './command-clock.ts';
import type { ClusterRecord } from './record.ts';

export interface Installation extends Pick<ClusterOptions, 'createProgram' | 'isMachineSlow'> {
  /** Returns the subject that the run with this seed meets. */
  readonly getSubject: (seed: number) => Subject;
  readonly commandClock: CommandClock;
  /** Whether a time limit or a signal has come. */
  readonly isCutShort: () => boolean;
  /** Gets the record of each cluster that starts. */
  readonly records: ClusterRecord[];
}

const epochMs = Date.UTC(2030, 0, 1);
/** How often the command's clock catches up with that of a cluster. */
const tickMs = 100;

/** dtest loads a world by the URL of its module, and so can pass it nothing. */
let installed: Installation | undefined;

/** Makes `--world local` start a subject, until the result is disposed of. */
export function installSubject(installation: Installation): Disposable {
  if (installed !== undefined) throw new Error('expected one subject at a time, got a second');
  const { local } = worldTraits;
  const { namespaceMechanisms: _, ...common } = local;
  const inMemory: WorldTraits = {
    ...common,
    module: new URL(import.meta.url),
    // Nothing is left behind, so no watchdog needs to start.
    isOnThisMachine: false,
    usesWorkDirectory: false,
    mechanisms: {
      kill: 'memory',
      stop: 'memory',
      restart: 'memory',
      pause: 'memory',
      'cut-links': 'memory',
    },
  };
  installed = installation;
  Object.assign(worldTraits, { local: inMemory });
  return {
    [Symbol.dispose]() {
      installed = undefined;
      Object.assign(worldTraits, { local });
    },
  };
}

/** @public `loadWorld` imports it. */
export const createWorld: CreateWorld = () => {
  if (installed === undefined) throw new Error('expected a subject to be installed');
  const { getSubject, commandClock, isCutShort, records, ...common } = installed;
  const time = createSimulation();
  return {
    name: 'local',
    time,
    unavailable: () => Promise.resolve(null),
    clean: () => Promise.resolve([]),
    start(options) {
      const { seed = 0 } = options;
      const record: ClusterRecord = { seed, events: [], damage: [], wasCutShort: false };
      const startMs = commandClock.elapsedMs;
      const cluster = new SubjectCluster(options, {
        ...common,
        subject: getSubject(seed),
        clock: time.clock,
        rng: rngOf(seed, `cluster ${records.length}`),
        createdAtMs: epochMs + startMs,
        record,
      });
      records.push(record);
      time.observe(tickMs, () =>
        commandClock.advance(startMs + Math.floor(cluster.nowMs()) - commandClock.elapsedMs),
      );
      return Promise.resolve(cluster.open(() => (record.wasCutShort = isCutShort())));
    },
  };
};
