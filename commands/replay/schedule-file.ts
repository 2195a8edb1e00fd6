// The schedule that a replay writes for the user to edit, and takes back with `--nemesis-file`.

import { join } from 'node:path';
import type { Plan } from '../../core/run/run.ts';
import { writeJson } from '../../results/run-directory.ts';
import type { Repetition } from '../../runner/schedule/explicit-plan.ts';
import { replaceFaults } from '../../plan/choose-faults.ts';
import { readFaultSchedule } from '../../plan/fault-schedule.ts';
import {
  finalRestart,
  formatFault,
  formatLostFault,
  scheduleFile,
} from '../../plan/format-schedule.ts';
import { type Parts, getNemeses } from '../../plan/registry/parts.ts';

/** Writes all faults of a record, including the lost ones, into a directory. Returns the file's path. */
export async function writeSchedule(
  { plan, losses, parts }: Repetition & { readonly parts: Parts },
  directory: string,
): Promise<string> {
  const nemeses = getNemeses(parts.system);
  // A fault that lost only its targets is still in the plan.
  const absent = losses.filter(({ fault, atMs }) =>
    plan.faults.every((each) => each.atMs !== atMs || `${each.kind}:${each.variant}` !== fault),
  );
  const entries = [
    ...plan.faults.map((each) => ({
      atMs: each.atMs,
      entry: formatFault(each, nemeses[each.kind], plan),
    })),
    ...absent.map((each) => ({ atMs: each.atMs ?? Infinity, entry: formatLostFault(each) })),
    ...(plan.fullRestart === true ? [{ atMs: Infinity, entry: finalRestart }] : []),
  ];
  const path = join(directory, scheduleFile);
  await writeJson(
    path,
    entries.sort((a, b) => a.atMs - b.atMs).map(({ entry }) => entry),
  );
  return path;
}

/** Replaces the faults of a record with the user's schedule, which may be empty. Nothing is lost then. */
export async function applySchedule(plan: Plan, path: string, parts: Parts): Promise<Repetition> {
  const schedule = await readFaultSchedule(path, { mayBeEmpty: true });
  return { plan: replaceFaults(plan, schedule, parts), losses: [] };
}
