import { collectFinalEvidence, isConclusive } from '../checkers/final-evidence.ts';
import type { Checker, DeclaredCheckerOptions } from '../core/verdict/checker.ts';
import { suggestWeakerGuarantee } from '../core/verdict/guarantee.ts';
import { type Verdict, findDecidingPart, listCounterexamples } from '../core/verdict/verdict.ts';
import type { Plan } from '../core/run/run.ts';
import type { Settings } from '../core/options/settings.ts';
import type { System } from '../core/system/system.ts';
import type {
  PlannedCheckerOptions,
  Workload,
  WorkloadOptions,
} from '../core/workload/workload.ts';
import { checkerOptions } from '../histories/check/checker-options.ts';
import { formatCheckerFlags, parseCheckerFlags } from './options/option-values.ts';
import { parseDuration } from './options/durations.ts';
import { UsageError, blameInput } from '../core/failure.ts';
import { validateOptions, toFlagName } from './options/accept.ts';
import type { Completed } from '../core/options/option.ts';
import { defaultDeadlineMs } from '../core/verdict/settle-deadline.ts';
import { doubtUndeclared } from './undeclared.ts';
import { runCheckerOptions } from './guarantee-options.ts';

type Choices = Completed<typeof runCheckerOptions>;

/** The checker options of a plan: the system's, overridden by the user's. Throws `UsageError` if one does not apply. */
export function planCheckerOptions(
  { workload, system }: { readonly workload: Workload; readonly system: System },
  given: Choices,
  plan: WorkloadOptions & Pick<Plan, 'settings' | 'world'>,
): Pick<Plan, 'checkerOptions'> {
  const { settings } = plan;
  const declared = selectApplicable(workload, listDeclaredOptions(system, workload, settings));
  const fromSystem = blameInput(`\`checkerOptions\` of the system ${system.name}`, () =>
    parseChoices(workload, validateOptions(runCheckerOptions, declared)),
  );
  const chosen = addImpliedOptions(workload, system, {
    ...fromSystem,
    ...parseChoices(workload, given),
  });
  const settleMs = chosen.settleMs ?? chooseDeadline(workload, { ...plan, checkerOptions: chosen });
  const options = settleMs === undefined ? chosen : { ...chosen, settleMs };
  return Object.keys(options).length === 0 ? {} : { checkerOptions: options };
}

/** Returns what a system declares for a workload, including options that only other workloads have. */
export function listDeclaredOptions(
  { traits }: System,
  { name }: Workload,
  settings: Settings,
): DeclaredCheckerOptions {
  return traits.checkerOptions?.({ workload: name, settings }) ?? {};
}

/**
 * Leaves out the checker options that a workload lacks. A guarantee that is stated once for the whole
 * system thus holds wherever it has a meaning, and does not rule out the other workloads.
 */
export function selectApplicable<Flags extends object>(workload: Workload, flags: Flags): Flags {
  const supported = listCheckerFlags(workload);
  const entries = Object.entries(flags).flatMap(([name, value]: [string, unknown]) => {
    if (name in runCheckerOptions && !supported.includes(toFlagName(name))) return [];
    // What a system promises of its scans says nothing about its transactions, which the same checker judges.
    if (name === 'scans' && !workload.operations.includes('scan')) return [];
    // Only registers have these two. Of any other object, such a system promises at least this.
    const isTooFine =
      name === 'staleReads' &&
      (value === 'regular' || value === 'followers') &&
      workload.checkerSpec?.hasWeakRegisters !== true;
    return [[name, isTooFine ? 'allow' : value]];
  });
  return Object.fromEntries(entries) as Flags;
}

/** Weakens the guarantee if the system lacks optional operations. Throws if the options ask for more. */
function addImpliedOptions(
  workload: Workload,
  system: System,
  chosen: PlannedCheckerOptions,
): PlannedCheckerOptions {
  const { operations = [], otherwise = {} } = workload.optional ?? {};
  const missing = operations.filter((op) => !system.driver.operations.includes(op));
  if (missing.length === 0) return chosen;
  const conflicts = Object.entries(chosen).filter(
    ([name, value]) => name in otherwise && value !== otherwise[name],
  );
  const [conflict] = formatCheckerFlags(Object.fromEntries(conflicts));
  if (conflict === undefined) return { ...chosen, ...otherwise };
  throw new UsageError(
    `--${conflict.join(' ')} needs ${missing.join(', ')}, which the system "${system.name}" does not support; add it to the client, or leave the option out`,
  );
}

/** Only an eventual guarantee has a default deadline. */
function chooseDeadline(workload: Workload, plan: WorkloadOptions): number | undefined {
  return workload.guarantee?.(plan).mayHoldLater === undefined ? undefined : defaultDeadlineMs;
}

function parseChoices(workload: Workload, choices: Choices): PlannedCheckerOptions {
  const supported = listCheckerFlags(workload);
  const texts: Record<string, string> = {};
  for (const name of Object.keys(runCheckerOptions) as (keyof Choices)[]) {
    const value = choices[name];
    if (value === undefined || value === false) continue;
    const flag = toFlagName(name);
    if (!supported.includes(flag)) {
      const offered = Object.keys(runCheckerOptions)
        .map(toFlagName)
        .filter((each) => supported.includes(each));
      const list = offered.map((each) => `--${each}`).join(', ');
      throw new UsageError(
        `expected a checker option of the workload "${workload.name}" (${list}), got --${flag}; leave it out, or choose another workload`,
      );
    }
    texts[flag] = String(value);
  }
  const { staleReads } = choices;
  if (
    (staleReads === 'followers' || staleReads === 'regular' || staleReads === 'cache') &&
    workload.checkerSpec?.hasWeakRegisters !== true
  ) {
    throw new UsageError(
      `expected --stale-reads forbid or allow for the workload "${workload.name}", got ${staleReads}, which only registers have; use a workload such as rw`,
    );
  }
  // Only a lease may be `none` or `unknown`.
  if (texts.settle !== undefined) parseDuration(texts.settle, '--settle');
  return parseCheckerFlags(texts) as PlannedCheckerOptions;
}

/** The flags of `dtest check` that a workload's checker understands. */
export function listCheckerFlags({ checkerSpec }: Workload): readonly string[] {
  const { name = '', otherNames = [], extraOptions = [] } = checkerSpec ?? {};
  const names = [name, ...otherNames];
  const options = ['settleMs', ...extraOptions];
  return Object.entries(checkerOptions)
    .filter(
      ([, { option, checkers, exceptInRuns = [] }]) =>
        checkers.some((each) => names.includes(each) && !exceptInRuns.includes(each)) ||
        options.includes(option),
    )
    .map(([flag]) => flag);
}

/**
 * Creates a plan's checker, whose invalid verdicts name the option that would allow the history,
 * unless that option might only hide a lost update.
 * Throws `UsageError` if the checker rejects the value of an option.
 */
export function createChecker(plan: Plan, workload: Workload): Checker {
  const checker = blameInput(`the checker of the workload "${workload.name}"`, () =>
    workload.checker(plan),
  );
  return {
    ...checker,
    async check(history, context) {
      const verdict = await doubtUndeclared(plan, workload, checker).check(history, context);
      if (verdict.valid !== 'invalid') return verdict;
      for (const [flag, options] of listWeakerOptions(plan, workload)) {
        if (flag === '--stale-reads allow' && !mayBeLag(verdict, plan)) continue;
        const weaker = workload.checker({ ...plan, checkerOptions: options });
        const { valid } = await weaker.check(history, context);
        if (context?.signal?.aborted === true) break;
        if (valid !== 'valid') continue;
        const evidence = collectFinalEvidence(history, workload.checkerSpec, options.init);
        // Without evidence, a lost update looks like a stale read.
        const isSafe = evidence === null ? options.staleReads !== 'allow' : isConclusive(evidence);
        if (isSafe) return suggestWeakerGuarantee(verdict, flag);
      }
      return verdict;
    },
  };
}

/** A single node has no replica that could lag, so there the history must prove that a read was only stale. */
function mayBeLag(verdict: Verdict, { nodes }: Plan): boolean {
  return listCounterexamples(findDecidingPart(verdict) ?? verdict).every(
    ({ anomaly }) => anomaly === 'stale read' || (nodes > 1 && anomaly !== 'duplicate'),
  );
}

/** Lists the plan's checker options with one of them weakened, each with the flag that does that. */
function listWeakerOptions(
  { checkerOptions: planned = {} }: Plan,
  workload: Workload,
): readonly (readonly [flag: string, options: PlannedCheckerOptions])[] {
  const current = new Map(formatCheckerFlags(planned));
  return listCheckerFlags(workload).flatMap((flag) =>
    (checkerOptions[flag]?.weaker ?? [])
      .filter((value) => value !== current.get(flag))
      .map((value) => {
        const weakened = parseCheckerFlags({ [flag]: value }) as PlannedCheckerOptions;
        return [`--${flag} ${value}`, { ...planned, ...weakened }] as const;
      }),
  );
}
