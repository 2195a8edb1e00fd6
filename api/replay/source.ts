import type { JsonObject } from '../../core/json.ts';
import type { World } from '../../core/system.ts';
import type { Parts } from '../registry/parts.ts';
import { type SavedRun, isFinished, openRun } from '../run/open-run.ts';
import { assertValuesTrusted } from '../saved-data/trust.ts';
import { whyWorldUnsupported } from '../worlds/compatibility.ts';
import { changePlan } from './change-plan.ts';
import type { ReplayChoices } from './options.ts';
import { type Repetition, planRepetition } from './repetition.ts';

/** What is replayed: a saved run or a history file. */
export interface ReplaySource {
  readonly path: string;
  readonly parts: Parts;
  /** The default of `--world`. */
  readonly world: string;
  readonly notes: readonly string[];
  /** Metadata for each new run. */
  readonly facts?: JsonObject;
  readonly saved?: SavedRun;
  readonly hasFileChanged?: boolean;
  /** Throws `UsageError` if the plan cannot run or cannot be trusted. */
  plan(world: World, turn: number): Repetition;
}

/** Opens a saved run for a replay with the user's changes. */
export async function openRunSource(run: string, options: ReplayChoices): Promise<ReplaySource> {
  const saved = await openRun(options.store, run);
  const { plan, parts, changes, left } = await changePlan(saved, options);
  const { system } = parts;
  const changed = { ...saved, test: { ...saved.test, plan } };
  const isOtherSystem = system.name !== saved.test.plan.system;
  const hasFileChanged = !isOtherSystem && plan.systemFile?.sha256 !== system.file?.sha256;
  const isChanged = changes.length + left.length > 0;
  const needsOtherWorld = isOtherSystem && whyWorldUnsupported(system, plan.world) !== null;
  return {
    path: saved.directory.path,
    parts,
    world: needsOtherWorld ? 'auto' : plan.world,
    notes: [
      ...(changes.length > 0 ? [`changed to ${changes.join(', ')}`] : []),
      ...(hasFileChanged ? [`${system.file?.path} has changed since that run`] : []),
      ...(isFinished(saved)
        ? []
        : ['the saved run was aborted; this verdict is only that of the replay']),
    ],
    // `findRecurrence` counts these runs.
    facts:
      isChanged || hasFileChanged
        ? {}
        : { unchangedFrom: saved.test.startedAt, replayStartedAt: new Date().toISOString() },
    saved,
    hasFileChanged,
    plan(world, turn) {
      const repetition = planRepetition(changed, { parts, world, turn, isOtherSystem });
      assertValuesTrusted(repetition.plan, system, { ...options, origin: saved.origin });
      const isExact = repetition.isExact && !isChanged;
      return { ...repetition, isExact, left: [...left, ...repetition.left] };
    },
  };
}
