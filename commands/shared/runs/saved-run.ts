import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import type { CheckContext } from '../../../core/verdict/checker.ts';
import { type Outcome, exitCodeAfterFailedWrite } from '../../../core/verdict/exit-codes.ts';
import { Termination } from '../../../core/concurrent/termination.ts';
import type { Json } from '../../../core/json.ts';
import type { Artifact } from '../../../core/run/reporter.ts';
import type { Plan, PlannedOperation, Results, Run } from '../../../core/run/run.ts';
import { maskData, maskError, maskSecrets } from '../../../core/secrets/mask.ts';
import { discoverInSettings } from '../../../core/options/settings.ts';
import type { Execution } from '../../../runner/execution.ts';
import { evaluateDespiteError } from '../../../runner/verdict/despite-error.ts';
import type { RunListener } from '../../../runner/test.ts';
import {
  type RunDirectory,
  createRunDirectory,
  historyFile,
  jsonArtifact,
  operationsFile,
  planFile,
  resultsFile,
  systemCopyFile,
  textArtifact,
  toRunDirectory,
  tryWriteArtifacts,
  writeArtifacts,
  writeJson,
} from '../../../results/run-directory.ts';
import { markAsLocal } from '../../../results/local-mark.ts';
import { type TestRecord, createTestRecord } from '../../../results/test-record.ts';
import { claimDirectory } from '../directory-owner.ts';
import { readPackageJson } from '../../../core/host/package-root.ts';
import { getPlantedBug } from '../../../plan/bug.ts';
import { formatRunCommand } from '../../../plan/command-line.ts';
import { shellQuote } from '../../../core/host/shell-quote.ts';
import { executeIntoDirectory } from './execute-into-directory.ts';
import { type JudgeListener, evaluateExecution } from '../evaluate/evaluate-execution.ts';
import { createChecker } from '../../../plan/checker-options.ts';
import { describeMachine } from '../machine-facts.ts';
import { type Parts, loadParts } from '../../../plan/registry/parts.ts';
import { renewParts } from '../../../plan/registry/renew-parts.ts';
import { findDebugMoment } from '../../../reports/debug-command.ts';
import { findCounterexample } from '../../../diagnosis/evidence/witness.ts';
import type { WithStatusSamples, WithTimeline } from '../../../reports/records.ts';
import { renderReports } from './render-reports.ts';
import { withRecords } from './run-records.ts';
import { describeCommit, describeEdits } from '../saved-data/project.ts';
import { makePortable } from '../saved-data/saved-paths.ts';
import type { TestRequest } from '../../../plan/create-test.ts';
import type { Obligation } from '../../../core/verdict/obligations.ts';
import { assertUnmasked, maskPlan } from '../../../plan/masked-settings.ts';
import { readNodeLogs } from '../../../histories/check/run-logs.ts';
import { type Rerun, recordSecondRun } from './second-run.ts';
import { sameData } from '../../../core/collections/same-data.ts';
import type { Cause } from '../../../core/verdict/cause.ts';
import { addExperiment } from '../../../diagnosis/experiment/shortened-runs.ts';
import { addCallStacks } from '../explain/call-stacks.ts';
import { saveCause } from './saved-causes.ts';
import { assertStartsWithoutCrash } from '../evaluate/simulate.ts';
import { planProgram } from '../../../plan/program.ts';
import type { SavedTest } from '../readers/read-test.ts';
import { computeFingerprint } from '../../../plan/fingerprint.ts';
import { readTextFile } from '../../../core/host/text-file.ts';
import { isFile } from '../../../results/kinds.ts';
import { toStoredResults } from '../../../results/format.ts';

export interface RunRequest extends TestRequest, Pick<JudgeListener, 'onSuspicion'> {
  readonly store: string;
  /** What the user has asked for, beyond what every run owes. Default: nothing. */
  readonly asked?: readonly Obligation[];
  /** Further metadata for `test.json`, such as the run that this one replays. */
  readonly facts?: Readonly<Record<string, Json>> | undefined;
  /** Whether a run with these results gets its reports. Default: every run does. */
  readonly needsReports?: (results: Results) => boolean;
  /** Called with what the run has recorded, before it is checked. */
  readonly onExecuted?: (execution: Execution) => void;
  /** Present if the seed has failed before. Its recorder must be the trace of the world. */
  readonly rerun?: Rerun | undefined;
  /** The failure that this run repeats, with the checksum of its run if that was a program's. */
  readonly earlier?: { readonly cause: Cause; readonly checksum: Json | undefined } | undefined;
  /** Called when the verdict is saved, before the run is explained and its reports are rendered. */
  readonly onVerdict?: (run: Run) => void;
}

export interface ExecutedRun {
  readonly run: Run;
  readonly directory: RunDirectory;
  /**
   * Reports and files that could not be written, with the reason. They do not affect the verdict.
   */
  readonly problems: readonly string[];
}

/**
 * The run failed because of dtest or its environment. Its directory contains the plan, the partial
 * history and the error.
 */
export class RunAborted extends Error {
  override readonly name = 'RunAborted';
  readonly path: string;

  constructor({ path }: RunDirectory, cause: unknown, subject = 'run') {
    super(`the ${subject} was aborted; what it recorded is in ${path}`, { cause });
    this.path = path;
  }
}

/**
 * Makes a system's name usable in a file name. It may be a command, such as `maelstrom:python3
 * ./node.py`, of whose paths only the last segment is kept.
 */
function toFileName(system: string): string {
  const words = maskSecrets(system)
    .split(/[\s:"'*]+/)
    .map((word) => word.split(/[\\/]/).at(-1));
  return words.join('-').slice(0, 60);
}

/** Executes a run, saves it and writes its reports. Rejects if the harness fails. */
export async function executeRun(request: RunRequest, listener: RunListener): Promise<ExecutedRun> {
  await using claims = new AsyncDisposableStack();
  const recorded = await recordRun(request, listener, claims);
  request.onVerdict?.(recorded.run);
  if (request.needsReports?.(recorded.run.results) === false) return recorded;
  reportChecking(listener, request.plan, 'writing the reports');
  return await addReports(await completeCause(recorded, request, listener));
}

/** Adds to the cause with which the story begins the stack of its call, and an earlier experiment on the same run. */
async function completeCause(
  recorded: ExecutedRun,
  { plan, parts, earlier }: RunRequest,
  { signal }: RunListener,
): Promise<ExecutedRun> {
  const { facts, results } = recorded.run;
  const isSameRun = earlier !== undefined && earlier.checksum === facts.checksum;
  const known = isSameRun ? earlier.cause : undefined;
  const repeated = results.causes?.find(({ violation }) => sameData(violation, known?.violation));
  const first = repeated ?? results.causes?.[0];
  const cause = repeated && known?.experiment ? addExperiment(repeated, known.experiment) : first;
  if (cause === undefined || (cause.calls ?? cause.experiment) === undefined) return recorded;
  const seed = { plan, parts, originNs: Number(facts.originNs) };
  const complete = signal?.aborted === true ? cause : await addCallStacks(cause, seed);
  const { run, problems } = await saveCause(recorded.run, complete);
  return { ...recorded, run, problems: [...recorded.problems, ...problems] };
}

/** Explains a recorded run, and writes its reports. */
export async function addReports(saved: ExecutedRun): Promise<ExecutedRun> {
  const { run, directory, problems } = saved;
  const { run: explained, problems: unrecorded } = await withRecords(run, directory);
  // The caller may keep many runs, and a timeline is large.
  const { timeline: _, ...kept }: Run & Partial<WithTimeline> = explained;
  const debugMoment = findDebugMoment(explained);
  const unrendered = await renderReports(explained, directory);
  return {
    run: { ...kept, ...(debugMoment !== undefined && { debugMoment }) },
    directory,
    // A summary has room for few of them, and names the page, which is the first report.
    problems: [...new Set([...unrendered, ...problems, ...unrecorded])],
  };
}

/** Saves that the command of a run has failed after its verdict, and writes the reports again. Resolves with the write errors. */
export async function revokeRunPass(
  run: Run,
  { exitCode, reason }: Outcome,
): Promise<readonly string[]> {
  const directory = toRunDirectory(run.path);
  const problems: string[] = [];
  const results = await saveResults(
    directory,
    maskData({ ...run.results, exitCode, reason }),
    problems,
  );
  return [...problems, ...(await renderReports({ ...run, results }, directory))];
}

function registerSecrets(plan: Plan, parts: Parts): void {
  for (const settings of [plan.settings, plan.upgrade?.settings ?? {}]) {
    assertUnmasked(settings);
    discoverInSettings(parts.system.settings, settings);
  }
}

/** Performs a run and saves its plan, history and results, without rendering reports. With `claims`, the caller goes on owning its directory. */
export async function recordRun(
  request: RunRequest,
  listener: RunListener,
  claims?: AsyncDisposableStack,
): Promise<ExecutedRun & { readonly run: Run & WithStatusSamples }> {
  const { rerun } = request;
  // A replayed plan has the hash of the program that first ran it.
  const plan = { ...request.plan, ...planProgram(request.parts.system, request.plan.world) };
  const parts = await renewParts(plan, request.parts);
  registerSecrets(plan, parts);
  const startedAt = new Date();
  const name = `${plan.workload}-${toFileName(plan.system)}`;
  const directory = await createRunDirectory(request.store, name, startedAt);
  await using ownClaims = new AsyncDisposableStack();
  (claims ?? ownClaims).use(await claimDirectory(directory.path));
  const { operations, ...rest } = plan;
  const startFacts = { ...describeStart(plan, parts), ...request.facts };
  // Each call also masks the secrets that have been learned since, from starting the nodes.
  const describeTest = (): SavedTest => ({
    schema: 2,
    name,
    startedAt: startedAt.toISOString(),
    command: maskSecrets(formatReproduceCommand(request, directory)),
    ...makePortable(maskPlan(rest, parts.system), directory.path),
    facts: startFacts,
  });
  const createRecord = (): TestRecord => recordTest(describeTest(), plan);
  await writeJson(join(directory.path, planFile), describeTest());
  await markAsLocal(directory.path, planFile);
  if (operations !== undefined) await writeArtifacts(directory, [serializeOperations(operations)]);
  const abort = (cause: unknown): Promise<never> => abortRun(directory, describeTest(), cause);
  const problems: string[] = [];
  const collectFacts = ({ facts }: Execution) => maskData({ ...describeTest().facts, ...facts });
  const evaluate = async (recorded: Execution): Promise<Results> => {
    request.onExecuted?.(recorded);
    const test = jsonArtifact(planFile, { ...describeTest(), facts: collectFacts(recorded) });
    // From here on, a full disk must not prevent the verdict from being shown.
    problems.push(...(await tryWriteArtifacts(directory, [test, ...copySystemFile(parts)])));
    await markAsLocal(directory.path, planFile);
    reportChecking(listener, plan);
    // Ctrl-C during the workload asks for a verdict on the partial history; only a second one cancels
    // the check.
    const signal = recorded.cutShort === null ? listener.signal : undefined;
    const { asked = [], facts } = request;
    const context = { directory, parts, asked, facts, ...followJudge(request, listener) };
    return checkRun(plan, recorded, { ...context, ...(signal && { signal }) });
  };
  const { execution, results: checked } = await evaluateDespiteError(
    (onRecorded) =>
      executeIntoDirectory(
        directory,
        { ...request, parts, createRecord },
        { ...listener, onRecorded },
      ).catch(abort),
    evaluate,
  ).catch((error: unknown) => {
    if (!(error instanceof Termination)) throw error;
    return abort(new Error(`its check was ${error.message}; \`dtest report\` checks its history`));
  });
  await assertStartsWithoutCrash(plan, parts, execution).catch(abort);
  const saved = describeTest();
  const run: Run & WithStatusSamples = {
    name,
    path: directory.path,
    startedAt: saved.startedAt,
    command: saved.command,
    plan: maskPlan(plan, parts.system),
    facts: collectFacts(execution),
    history: execution.history,
    results: maskData(checked),
    statusSamples: maskData(execution.statusSamples),
  };
  const dataPath =
    listener.signal?.aborted === true
      ? undefined
      : await recordSecondRun(run, { plan, parts, facts: execution.facts, rerun }, problems).catch(
          abort,
        );
  const results = await saveResults(directory, checked, problems);
  return {
    run: { ...run, results, ...(dataPath !== undefined && { dataPath }) },
    directory,
    problems,
  };
}

async function abortRun(directory: RunDirectory, test: SavedTest, cause: unknown): Promise<never> {
  maskError(cause);
  const stack = cause instanceof Error ? (cause.stack ?? cause.message) : String(cause);
  await tryWriteArtifacts(directory, [
    { path: 'crash.txt', content: `${stack}\n` },
    jsonArtifact(planFile, test),
  ]);
  await markAsLocal(directory.path, planFile);
  throw new RunAborted(directory, cause);
}

function recordTest(saved: SavedTest, { operations }: Plan): TestRecord {
  const dtest = readPackageJson().version;
  return createTestRecord(saved.plan, { dtest, hasListedOperations: operations !== undefined });
}

/** Returns the facts that are known before a run starts. */
function describeStart(plan: Plan, parts: Parts): Record<string, Json> {
  const { warnings = [] } = parts.system;
  const fingerprint = computeFingerprint(parts.system, plan);
  return {
    ...describeMachine(),
    ...describeCommit(),
    // Git may run a project's filters, which is no further risk only if its system file has run.
    ...(parts.system.file && describeEdits()),
    ...(fingerprint !== undefined && { fingerprint }),
    ...bugFacts(plan, parts),
    ...(warnings.length === 0 ? {} : { warnings: [...warnings] }),
  };
}

/** The copy is only for reading. It is made after the run, when all secrets are known. */
function copySystemFile({ system: { file } }: Parts): Artifact[] {
  if (file === undefined || !isFile(file.path)) return [];
  return [textArtifact(systemCopyFile, readTextFile(file.path))];
}

/** Resolves with the masked results. Their exit code tells if they could not be written. */
async function saveResults(
  directory: RunDirectory,
  results: Results,
  problems: string[],
): Promise<Results> {
  const unwritten = await tryWriteArtifacts(directory, [
    jsonArtifact(resultsFile, toStoredResults(results)),
  ]);
  problems.push(...unwritten);
  if (unwritten.length === 0) return maskData(results);
  return maskData({ ...results, exitCode: exitCodeAfterFailedWrite(results.exitCode) });
}

/**
 * Neither a list of operations nor a cut can be expressed in flags, so such a run is reproduced by
 * `replay`.
 */
function formatReproduceCommand(
  { plan, parts, world }: RunRequest,
  { path }: RunDirectory,
): string {
  const command =
    (plan.operations ?? plan.cut) === undefined
      ? formatRunCommand(plan, parts.system)
      : `dtest replay ${shellQuote(path)}`;
  const flags = Object.entries(world.flags ?? {});
  return [command, ...flags.map(([name, value]) => `--${name} ${shellQuote(value)}`)].join(' ');
}

function serializeOperations(operations: readonly PlannedOperation[]): Artifact {
  const lines = operations.map((each) => `${JSON.stringify(each)}\n`);
  return { path: operationsFile, content: lines.join('') };
}

/** Reports a step after the cluster has stopped. Without a message, it is the check of the history. */
export function reportChecking(
  { onProgress }: RunListener,
  { timeMs }: Plan,
  message?: string,
): void {
  onProgress?.({
    phase: 'checking',
    elapsedMs: timeMs,
    totalMs: timeMs,
    opsPerSecond: 0,
    ok: 0,
    fail: 0,
    info: 0,
    mismatch: 0,
    faults: [],
    ...(message !== undefined && { message }),
  });
}

function followJudge({ plan, onSuspicion }: RunRequest, listener: RunListener): JudgeListener {
  return {
    onSuspicion(summary) {
      listener.onNote?.(`unconfirmed: ${maskSecrets(summary)}`);
      onSuspicion?.(summary);
    },
    onRepetition: (number) => reportChecking(listener, plan, `control run ${number}, on new nodes`),
  };
}

/**
 * Computes the results of an execution. The cluster has stopped, so checking may use every core.
 */
export async function checkRun(
  plan: Plan,
  execution: Execution,
  {
    directory,
    parts,
    ...context
  }: Pick<CheckContext, 'signal'> &
    JudgeListener &
    Pick<RunRequest, 'asked' | 'facts'> & {
      readonly directory: RunDirectory;
      readonly parts?: Parts;
    },
): Promise<Results> {
  const found = parts ?? (await loadParts(plan));
  const results = await evaluateExecution(plan, execution, {
    ...context,
    parts: found,
    checker: createChecker(plan, found.workload),
    threads: availableParallelism(),
    readLogs: () => readNodeLogs(join(directory.path, historyFile)),
    areLogsSaved: true,
  });
  const counterexample = findCounterexample({ history: execution.history, results });
  return counterexample === null ? results : { ...results, witness: counterexample.witness };
}

/**
 * The report must say that a bug is planted, because the verdict is then not about the real system.
 */
function bugFacts({ settings }: Plan, { system }: Parts): Record<string, Json> {
  const bug = getPlantedBug(system, settings);
  if (bug === null) return {};
  const { name, summary, source, anomaly } = bug;
  return { bug: { name, summary, source, anomaly } };
}
