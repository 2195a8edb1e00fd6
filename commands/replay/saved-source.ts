import { isDeepStrictEqual } from 'node:util';
import { join } from 'node:path';
import { UsageError } from '../../core/failure.ts';
import type { Plan } from '../../core/run/run.ts';
import { mask, maskSecrets } from '../../core/secrets/mask.ts';
import { defaultOf } from '../../core/options/settings.ts';
import type { System } from '../../core/system/system.ts';
import { worldTraits } from '../../core/cluster/world-traits.ts';
import type { Target } from '../../diagnosis/bugs/attempts.ts';
import { findRemembered } from '../../diagnosis/bugs/matching.ts';
import { findScript } from '../../diagnosis/reproduction.ts';
import {
  type Repetition,
  countSentOperations,
  createGeneratedPlan,
} from '../../runner/schedule/explicit-plan.ts';
import { systems } from '../../systems/index.ts';
import type { BugFile } from '../shared/bugs/bug-file.ts';
import {
  type BugRates,
  findOwnRate,
  readRates,
  selectRates,
} from '../shared/bugs/campaign-rates.ts';
import type { MeasuredPlan } from '../shared/bugs/measured-plan.ts';
import { readProjectBugs } from '../shared/bugs/project-bugs.ts';
import { addLogLines, findScope, parseBugAddress, selectBug } from '../shared/bugs/saved-bug.ts';
import type { SeedPlanner } from '../shared/bugs/seed-plan.ts';
import { describeMachine } from '../shared/machine-facts.ts';
import { assertValuesTrusted, queueOrigin } from '../shared/saved-data/trust.ts';
import { unmaskPlan, upgradePrefix } from '../../plan/masked-settings.ts';
import { parseGeography } from '../../plan/geography.ts';
import { getDistanceDefaults, parseSetting, resolveSettings } from '../../plan/settings.ts';
import { type Parts, loadParts } from '../../plan/registry/parts.ts';
import { type SavedRun, isFinished, openRun } from '../shared/runs/open-run.ts';
import { checkUnfinishedRun } from '../shared/runs/check-unfinished.ts';
import { admitPlan } from '../shared/saved-data/saved-paths.ts';
import { assertWorldSupported, whyWorldUnsupported } from '../../plan/worlds/compatibility.ts';
import { type WorldChooser, chooseWorld } from '../../plan/worlds/worlds.ts';
import { describeCommits, describeOtherProcessor, describeUncommitted } from './compare-inputs.ts';
import { type Drop, moveToSystem, moveToWorld, removeUnsupportedFaults } from './convert-plan.ts';
import { type ReplayChoices, rejectHistoryOptions } from './options.ts';
import { planRepetition, readRecordedRun } from './repetition.ts';
import { applySchedule } from './schedule-file.ts';
import { buildDetectorWithProgress, buildWithProgress, planProgram } from '../../plan/program.ts';
import {
  hasProcessorChanged,
  listChangedFiles,
} from '../../worlds/simulator/native/program-files.ts';
import { withScript } from '../../runner/shrink/plan-parts.ts';
import { getProcedure } from '../../runner/procedure.ts';
import { count } from '../../reports/format.ts';
import type { RecordedRun } from '../../runner/schedule/run-faults.ts';
import { computeFingerprint } from '../../plan/fingerprint.ts';
import { isFile } from '../../results/kinds.ts';
import { systemCopyFile } from '../../results/run-directory.ts';
import { describeCommit } from '../shared/saved-data/project.ts';

/** The bug that a replay looks for. */
export interface FollowedBug extends Target {
  readonly remembered: readonly BugFile[];
  /** How often the combination of the campaign that found it did so. Absent if there was none. */
  readonly campaignRate?: MeasuredPlan | undefined;
  /** The file that covers the failure of the saved run. */
  readonly coveringFile?: BugFile | undefined;
  /** Present if the user named the bug's file, and not a run. */
  readonly file?: BugFile;
}

/** What is replayed: a saved run, a remembered bug or a history file. */
export interface ReplaySource extends Repetition {
  readonly parts: Parts;
  /** How many operations the record has in its main phase. */
  readonly sent: number;
  /** Whether they are too many to list, so that the workload generates as many again. */
  readonly isGenerated?: boolean;
  /** The plan of the first repetition, if the saved seed determines it. */
  readonly seeded?: Plan | undefined;
  /**
   * Whether every run tries only the saved race. After a change, the saved seed may not even send that pair, and
   * it would stop at the program's other races.
   */
  readonly triesOnlyRace?: boolean;
  /** Plans the further repetitions of a remembered bug. */
  readonly planner?: SeedPlanner;
  /** What the saved run's campaign counted, for each of the run's bugs. */
  readonly rates?: readonly BugRates[];
  /** Absent unless a failure is replayed. */
  readonly followed?: FollowedBug | undefined;
  readonly notes: string[];
  readonly saved?: SavedRun;
  /** Whether flags changed the system, a setting or the faults. */
  readonly isChanged?: boolean;
  /** Whether flags changed more than settings, so that no other saved plan has the same changes. */
  readonly isConverted?: boolean;
  /** Whether the programs are other files, after an edit or on another kind of processor. */
  readonly hasFileChanged?: boolean;
}

/** Throws `UsageError` if a plan has values that the source's origin does not vouch for. */
export function assertPlanTrusted(plan: Plan, source: ReplaySource, options: ReplayChoices): void {
  const origin = source.saved?.origin ?? queueOrigin;
  assertValuesTrusted(plan, source.parts.system, { ...options, origin });
}

/** A plan that lists this many operations needs about 200 MB while it is converted and saved. */
const maxListedOperations = 500_000;

interface OpenOptions {
  /** The run, if it is only a history file. */
  readonly copy?: SavedRun | undefined;
  readonly chooser?: WorldChooser;
  /** Called with the progress of a build. */
  readonly onNote?: ((line: string) => void) | undefined;
}

/** Opens a saved run, and applies `--system`, `--set` and `--world` to its plan. */
export async function openSaved(
  run: string,
  options: ReplayChoices,
  drop: Drop,
  { chooser = chooseWorld, onNote, copy }: OpenOptions = {},
): Promise<ReplaySource> {
  const address = parseBugAddress(options.store, run);
  const opened = copy ?? (await openRun(options.store, address.run));
  rejectHistoryOptions(options);
  const old = opened.test.plan;
  const withoutSettings = { ...opened.test, plan: { ...old, settings: {} } };
  const admitted = await admitPlan(withoutSettings, opened.origin, options.system);
  const parts = await loadParts(admitted);
  // A violation in the history must be followed like any other, or one lucky repetition would pass.
  const saved = { ...opened, results: opened.results ?? (await checkUnfinishedRun(opened, parts)) };
  const { system } = parts;
  const isOtherSystem = maskSecrets(system.name) !== old.system;
  const usual = isOtherSystem && whyWorldUnsupported(system, old.world) ? 'auto' : old.world;
  const { world } = await chooser(options.world ?? usual, system, options);
  assertWorldSupported(system, world.name);
  const distance = options.rtt ?? options.regions;
  const geography = distance === undefined ? old.geography : parseGeography(options, world.name);
  const settings = listChosenSettings(old, system);
  const plan = changeSettings({ ...admitted, settings, geography }, system, options, drop);
  const changes = listChanges(old, plan, options);
  const { nemesisFile } = options;
  if (isOtherSystem) changes.unshift(system.name);
  const notes = changes.length > 0 ? [maskSecrets(`changed to ${changes.join(', ')}`)] : [];
  await buildWithProgress(system, world.name, onNote);
  if (world.name === old.world && old.conditions?.detectsRaces === true)
    await buildDetectorWithProgress(system, onNote);
  const facts = world.name === old.world && !isOtherSystem ? { ...saved.test.facts } : {};
  const otherProcessor = describeOtherProcessor(facts, describeMachine());
  const edited = isOtherSystem ? [] : listEditedSystemFile(plan, system);
  if (otherProcessor !== undefined) {
    notes.push(otherProcessor);
  } else if (!isOtherSystem) {
    edited.push(
      ...listRebuilt(plan, system, world.name),
      ...listChangedFiles(facts, system.launch.cwd),
    );
    if (hasProcessorChanged(facts))
      notes.push('this processor has other features than the one of that run');
  }
  const hasFileChanged = edited.length > 0 || otherProcessor !== undefined;
  if (!isOtherSystem) notes.push(...describeChangedCode(saved, system, edited));
  if (!isFinished(saved) && saved.isCopy !== true) notes.push('the saved run was aborted');

  const convert = async (own: Repetition): Promise<Repetition> => {
    let moved = { ...own, plan: moveToWorld(own.plan, world.name, system, drop) };
    if (isOtherSystem) moved = moveToSystem(moved, system);
    else if (world.name !== old.world) moved = removeUnsupportedFaults(moved, system);
    return nemesisFile === undefined ? moved : applySchedule(moved.plan, nemesisFile, parts);
  };
  const recorded = { ...(await readRecordedRun(saved)), plan };
  const script = findScript(
    saved.results,
    selectBug(saved, address.bugNumber)?.cause?.violation.signature,
  );
  const sent = countSentOperations(recorded);
  const isGenerated = sent > maxListedOperations && plan.operations === undefined;
  const listed = await convert(
    script === undefined
      ? planReplay(recorded, parts, { isGenerated, hasFailed: saved.results.valid === 'invalid' })
      : { plan: withScript(plan, script), losses: [] },
  );
  const isChanged = changes.length > 0;
  const hasSameSeed = world.name === old.world && worldTraits[world.name].isDeterministic;
  // A changed system may need more time for listed operations than the saved plan allows.
  const usesSeed = hasSameSeed && !(isChanged && plan.operations !== undefined);
  const seeded = usesSeed ? (await convert({ plan, losses: [] })).plan : undefined;
  if (listed.plan.operations?.length === 0 && !(hasSameSeed && options.times === 1)) {
    throw new UsageError(`expected operations in ${saved.directory.path}, its history has none`);
  }
  if (isGenerated && !(usesSeed && options.times === 1)) notes.push(describeGenerated(sent));
  const isConverted = isOtherSystem || (nemesisFile ?? distance) !== undefined;
  const rates = await readRates(saved, options.store);
  const followed = await followBug(saved, address.bugNumber, system, rates);
  const triesOnlyRace = hasSameSeed && script?.race !== undefined && (isChanged || hasFileChanged);
  const changed = { isChanged, isConverted, hasFileChanged, isGenerated, triesOnlyRace };
  return { ...listed, ...changed, parts, seeded, sent, notes, saved, rates, followed };
}

/** Names what the flags change of a saved plan, apart from its system. */
function listChanges(old: Plan, plan: Plan, options: ReplayChoices): string[] {
  const changes = (options.set ?? []).filter((each) => {
    const [name, value] = parseSetting(each);
    const before = old.settings[name];
    return name in plan.settings && before !== value && !before?.includes(mask);
  });
  if (!isDeepStrictEqual(plan.geography, old.geography))
    changes.push(`the distance ${options.rtt ?? options.regions}`);
  if (options.nemesisFile !== undefined) changes.push(`the faults of ${options.nemesisFile}`);
  return changes;
}

function planReplay(
  recorded: RecordedRun,
  { workload }: Parts,
  { isGenerated, hasFailed }: Readonly<Record<'isGenerated' | 'hasFailed', boolean>>,
): Repetition {
  return isGenerated
    ? createGeneratedPlan(recorded)
    : planRepetition(getProcedure(workload), recorded, hasFailed);
}

function describeGenerated(operations: number): string {
  return `the run has too many operations to list, so the workload generates ${count(operations)} from its seed, under the recorded faults`;
}

async function followBug(
  saved: SavedRun,
  bugNumber: number | undefined,
  system: System,
  allRates: readonly BugRates[],
): Promise<FollowedBug | undefined> {
  const bug = selectBug(saved, bugNumber);
  if (bug === undefined) return undefined;
  const rates = selectRates(allRates, bug);
  const remembered = await readProjectBugs(findScope(saved.test.plan, system, rates));
  const coveringFile = findRemembered(remembered, addLogLines(bug, saved, remembered));
  const followed = { ...bug, logLine: coveringFile?.logLine };
  return { bug: followed, remembered, campaignRate: findOwnRate(rates), coveringFile };
}

/** Says how the code differs from that of a saved run. `edited` names what is known to have changed. */
function describeChangedCode(
  { test, directory }: SavedRun,
  system: System,
  edited: readonly string[],
): string[] {
  const { facts, plan } = test;
  // A simulated run has recorded each file that it read, which says more than the fingerprint.
  const isOtherProgram =
    !worldTraits[plan.world].isDeterministic &&
    facts.fingerprint !== undefined &&
    facts.fingerprint !== computeFingerprint(system, plan);
  const changed = edited.length === 0 && isOtherProgram ? ['the program'] : edited;
  if (changed.length === 0) return [];
  const copy = join(directory.path, systemCopyFile);
  const hasEarlierText = listEditedSystemFile(plan, system).length > 0 && isFile(copy);
  return [
    ...changed.map((what) => `${what} has changed since that run`),
    ...(hasEarlierText ? [`the system file of that run is in ${copy}`] : []),
    ...describeCommits(facts, describeCommit()),
    ...describeUncommitted(facts),
  ];
}

function listEditedSystemFile({ systemFile }: Plan, { file }: System): string[] {
  return systemFile?.sha256 === file?.sha256 ? [] : [`the system file ${file?.path}`];
}

/** Names the program that dtest builds, if it differs from the one that a plan recorded. */
function listRebuilt(plan: Plan, system: System, world: Plan['world']): string[] {
  // Each world has its own build.
  const isRebuilt =
    world === plan.world && planProgram(system, world).programSha256 !== plan.programSha256;
  return isRebuilt
    ? ['the Go program (its source, its build flags, or the version of Go or dtest)']
    : [];
}

function changeSettings(plan: Plan, system: System, options: ReplayChoices, drop: Drop): Plan {
  const { set = [], system: named } = options;
  const ofUpgrade = set.filter((each) => each.startsWith(upgradePrefix));
  const given = set.filter((each) => !ofUpgrade.includes(each)).map(parseSetting);
  const kept = Object.entries(plan.settings).filter(([name, value]) => {
    const spec = system.settings.find((each) => each.name === name);
    // A value that the saved system itself rejects is an error.
    if (spec && (!named || value.includes(mask) || spec.parse(value) !== undefined)) return true;
    drop(`the setting ${name}=${value}, which ${system.name} does not have`);
    return false;
  });
  const merged = { ...plan, settings: Object.fromEntries([...kept, ...given]) };
  const unmasked = unmaskPlan(merged, system, ofUpgrade);
  const scaled = getDistanceDefaults(system, plan);
  const settings = resolveSettings(system, Object.entries(unmasked.settings), scaled);
  return { ...unmasked, settings };
}

/** Leaves out the defaults of a replaced system, and those that follow another setting or the distance. */
function listChosenSettings({ settings, ...plan }: Plan, system: System): Plan['settings'] {
  const isReplaced = plan.system !== system.name && plan.systemFile === undefined;
  const specs = isReplaced
    ? (systems[plan.system]?.settings ?? [])
    : system.settings.filter(({ default: it }) => typeof it !== 'string' && it.setting in settings);
  const scaled = getDistanceDefaults(systems[plan.system] ?? system, {
    geography: { rttMs: 0 },
    ...plan,
  });
  const isDefault = ([name, value]: [string, string]): boolean =>
    value === scaled[name] ||
    specs.some((spec) => spec.name === name && value === defaultOf(spec, settings));
  return Object.fromEntries(Object.entries(settings).filter((each) => !isDefault(each)));
}
