import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { validateOptions } from '../../plan/options/accept.ts';
import { findSystem } from '../../plan/registry/find-system.ts';
import { resolveParts } from '../../plan/registry/parts.ts';
import { executeIntoDirectory } from '../../commands/shared/runs/execute-into-directory.ts';
import { runOptions } from '../../plan/options.ts';
import { createPlan } from '../../plan/plan.ts';
import { checkRun } from '../../commands/shared/runs/saved-run.ts';
import { loadWorld } from '../../plan/worlds/worlds.ts';
import { messageOf } from '../../core/message-of.ts';
import type { FaultEffect } from '../../core/run/run.ts';
import { createRunDirectory, historyFile } from '../../results/run-directory.ts';
import { type Trial, chooseOptions, shortenPlan } from './schedule.ts';

/** A run for this process, a killable dtest that executes its parent's requests without reports. */
export interface SoakRequest extends Trial {
  readonly store: string;
  readonly name: string;
}

export interface SoakOutcome {
  /**
   * `vacuous` means that the history is valid and the nodes became ready, but a fault had no effect,
   * or the interrupt after the last fault cut the recovery check short.
   */
  readonly verdict: 'valid' | 'vacuous' | 'unknown' | 'invalid' | 'error' | 'killed';
  readonly reason?: string;
  readonly schedule?: string;
  readonly faults?: readonly FaultEffect[];
}

async function executeSoakRun(soakRun: SoakRequest): Promise<SoakOutcome> {
  const options = validateOptions(runOptions, chooseOptions(soakRun));
  const parts = resolveParts('rw', await findSystem(options.system));
  const plan = shortenPlan(createPlan(parts, soakRun.world, options));
  const directory = await createRunDirectory(soakRun.store, soakRun.name, new Date());
  const request = { plan, parts, world: await loadWorld(soakRun.world), keep: false };
  const done = new AbortController();
  const execution = await executeIntoDirectory(directory, request, {
    signal: done.signal,
    onProgress({ faults, phase }) {
      if (faults.length > 0) process.send?.('injected');
      if (faults.length > 0 || phase !== 'running' || soakRun.isKilled) return;
      const events = readFileSync(join(directory.path, historyFile), 'utf8');
      if (events.match(/"phase":"(end|failed)"/g)?.length === plan.faults.length) done.abort();
    },
  });
  const { valid, reason, verdict, faults, stats } = await checkRun(plan, execution, {
    directory,
    parts,
  });
  const isRight = verdict.parts?.every(
    (part) => part.valid === 'valid' || part.checker === 'vacuity',
  );
  const hasServed = Object.values(stats.byOp).every(({ ok }) => ok > 0);
  const isVacuous =
    hasServed &&
    valid === 'unknown' &&
    isRight === true &&
    execution.phases.healing.status === 'passed';
  return {
    verdict: isVacuous ? 'vacuous' : valid,
    reason,
    schedule: `${plan.system}: ${plan.nemesis.join(',')}`,
    faults,
  };
}

process.on('message', (soakRun: SoakRequest) => {
  void executeSoakRun(soakRun)
    .catch((error: unknown): SoakOutcome => ({ verdict: 'error', reason: messageOf(error) }))
    .then((outcome) => process.send?.(outcome));
});
process.on('disconnect', () => process.exit());
