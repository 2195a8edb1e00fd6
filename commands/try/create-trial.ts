import { randomInt } from 'node:crypto';
import type { Cluster } from '../../core/cluster/cluster.ts';
import type { World } from '../../core/cluster/world.ts';
import type { Settings } from '../../core/options/settings.ts';
import { listClientNodes } from '../../core/system/roles.ts';
import type { System } from '../../core/system/system.ts';
import type { Session } from '../../runner/session.ts';
import { parseDuration } from '../../plan/options/durations.ts';
import { listDeclaredOptions } from '../../plan/checker-options.ts';
import type { TestFlags } from '../../plan/options.ts';
import { realClock } from '../../worlds/shared/real-clock.ts';
import { listSupportedWorkloads } from '../../plan/registry/parts.ts';
import { whyFaultUnsupported } from '../../plan/worlds/compatibility.ts';
import { loadChanged } from './edits.ts';
import { type Trial, defaultSettleMs, highKeys } from './trial.ts';
import type { Change } from './try-check.ts';

export interface ClusterTrial {
  readonly system: System;
  /** The changes to its file with which the system was loaded. */
  readonly changes: readonly Change[];
  readonly world: World;
  readonly nodes: number;
  readonly settings: Settings;
  /** The options of the system and of its guarantee. */
  readonly flags: TestFlags;
  readonly timeoutMs: number;
  /** An existing directory for the nodes' data. */
  readonly workDir: string;
  /** Such a system only has to start, because neither an exploration nor the workload `api` uses one. */
  readonly hasNoClient?: boolean;
  readonly signal?: AbortSignal | undefined;
  readonly onProgress?: ((doing: string) => void) | undefined;
  /** Called with what a slow start is waiting for, and with the nodes' last log lines. */
  readonly onNote?: ((line: string) => void) | undefined;
}

export function createTrial(request: ClusterTrial, session: Session): Trial {
  const { cluster } = session;
  const { system, world, settings, timeoutMs, signal } = request;
  const highKey = createKeySource(cluster, randomInt(highKeys.min, highKeys.max));
  return {
    system,
    session,
    cluster,
    clientNodes: listClientNodes(system, cluster.nodes),
    usesProxies: cluster.facts.network === 'proxies',
    clock: clockOf(world),
    settings,
    timeoutMs,
    flags: request.flags,
    ...describeGuarantees(request),
    signal,
    whyUnsupported: (fault) =>
      whyFaultUnsupported(system, fault, world.name) ??
      (fault === 'kill' ? cluster.restartObstacle : null) ??
      null,
    freshKey: highKey,
    highKey,
    hasKeys: true,
    readsAbsentKeys: true,
    async amend(change) {
      const changes = [...request.changes, change];
      using _timer = keepTimeRunning(world);
      const changed = await loadChanged(system, changes);
      if (changed === null) return null;
      changed.driver.adoptCluster?.(cluster.nodes, system.driver.listKnownNodes?.() ?? []);
      const amended = createTrial({ ...request, system: changed, changes }, session);
      return { ...amended, readsAbsentKeys: this.readsAbsentKeys };
    },
  };
}

/** Reads what the file and the configuration say about the guarantees, so that no check demands more than a run. */
function describeGuarantees({
  system,
  settings,
  flags,
}: ClusterTrial): Pick<Trial, 'isCache' | 'maxLagMs'> {
  const declared = listSupportedWorkloads(system).map((workload) => ({
    ...listDeclaredOptions(system, workload, settings),
    ...flags,
  }));
  const deadlinesMs = declared.flatMap(({ settle }) =>
    settle === undefined ? [] : parseDuration(settle, '`settle`'),
  );
  return {
    isCache: declared.some(({ staleReads }) => staleReads === 'cache'),
    maxLagMs: Math.max(defaultSettleMs, system.traits.startTimeoutMs ?? 0, ...deadlinesMs),
  };
}

export function createKeySource({ keyPrefix }: Cluster, firstKey: number): Trial['freshKey'] {
  let next = firstKey;
  return () => (keyPrefix === undefined ? next++ : `${keyPrefix}${next++}`);
}

/** A simulation without a pending event ends, which it must not while dtest waits for a real file. */
function keepTimeRunning({ time }: World): Disposable {
  let cancel: (() => void) | undefined;
  const tick = (): void => void (cancel = time?.clock.after(0.01, tick));
  tick();
  return { [Symbol.dispose]: () => cancel?.() };
}

export function clockOf({ time }: World): Trial['clock'] {
  return time?.clock ?? realClock;
}
