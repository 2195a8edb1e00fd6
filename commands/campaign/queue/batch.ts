import { readPackageJson } from '../../../core/host/package-root.ts';
import type { Combination } from '../combinations.ts';
import type { Digest } from '../digest.ts';
import type { RunId } from '../run-order.ts';
import type { PackedRun } from './packed-run.ts';

/** A set of runs for any available worker. */
export interface Batch {
  readonly id: string;
  readonly campaign: string;
  /** The combinations that the runs refer to, by index. */
  readonly combinations: Readonly<Record<number, Combination>>;
  readonly runs: readonly RunId[];
}

export interface QueuedRunResult {
  readonly digest: Digest;
  readonly wallMs: number;
  /** The files of a failing run that cannot be reproduced. */
  readonly run?: PackedRun;
}

/** A worker's response to the batch with the same `id`. */
export interface BatchResponse {
  readonly id: string;
  /** The name of the worker. */
  readonly worker: string;
  readonly threads: number;
  /** In the same order as the batch's runs. */
  readonly results: readonly QueuedRunResult[];
  /** Why the worker cannot execute the batch. */
  readonly refusal?: string;
}

/**
 * Each dtest version has a separate queue, because results of different versions must not be mixed.
 */
export const runsQueue = `runs-${readPackageJson().version}`;

/** Returns the name of the queue on which workers send results to a campaign. */
export function responseQueue(campaign: string): string {
  return `answers-${campaign}`;
}

/** The kinds of process that announce their presence and version. */
export type ParticipantKind = 'campaign' | 'worker';

/**
 * Returns the name under which a campaign or worker announces itself. It includes the dtest
 * version.
 */
export function presenceName(kind: ParticipantKind, id: string): string {
  return `${kind}/${readPackageJson().version}/${id}`;
}

/** Returns the dtest versions in these presence names, except the current one. */
export function listOtherVersions(names: readonly string[]): readonly string[] {
  const versions = names.map((name) => name.split('/')[1] ?? '');
  return [...new Set(versions)].filter((version) => version !== readPackageJson().version).sort();
}
