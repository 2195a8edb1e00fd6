// The command that confirms the fix of a remembered bug. A bug file is data, so its replay needs a flag
// for whatever saved data may not choose.
import { dirname, relative } from 'node:path';
import { UsageError } from '../../../core/failure.ts';
import { worldTraits } from '../../../core/cluster/world-traits.ts';
import { shellQuote } from '../../../core/host/shell-quote.ts';
import type { Plan } from '../../../core/run/run.ts';
import { maskSecrets } from '../../../core/secrets/mask.ts';
import type { System } from '../../../core/system/system.ts';
import { admitSystemOfBug, assertValuesTrusted, queueOrigin } from '../saved-data/trust.ts';
import { findBugDirectory } from './bug-directory.ts';
import type { BugFile } from './bug-file.ts';
import { getPlanWorld } from './seed-plan.ts';

/** Returns a value of `--system` that loads the system of a bug file. Throws `UsageError` if the user must name it. */
export function admitBugSystem({ system, path }: BugFile): string {
  return admitSystemOfBug(system, findBugDirectory(path) ?? dirname(path));
}

/** Formats the command. `plan` is any plan with the file's settings. */
export function formatConfirmCommand(file: BugFile, system: System, plan: Plan): string {
  const needsSystem =
    !worldTraits[getPlanWorld(file.plan)].startsNodes || isRefused(() => admitBugSystem(file));
  const named = system.file === undefined ? system.name : `./${relative('.', system.file.path)}`;
  const trust = { origin: queueOrigin, trustValues: false };
  const words = [
    file.path,
    ...(needsSystem ? ['--system', maskSecrets(named)] : []),
    ...(isRefused(() => assertValuesTrusted(plan, system, trust)) ? ['--trust-values'] : []),
  ];
  return `dtest replay ${words.map(shellQuote).join(' ')}`;
}

function isRefused(admit: () => unknown): boolean {
  try {
    admit();
    return false;
  } catch (error) {
    if (error instanceof UsageError) return true;
    throw error;
  }
}
