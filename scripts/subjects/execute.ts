// Lets dtest's commands test the subject of a case.
import { createCampaignOutcome } from '../../cli/campaign/output.ts';
import { createRunOutcome } from '../../cli/run/output.ts';
// `index.ts` would load the commands only while a subject has replaced a world, whose traits their options would keep.
import { campaign } from '../../commands/campaign/campaign.ts';
import { remember } from '../../commands/remember/remember.ts';
import { run } from '../../commands/run/run.ts';
import { readResults } from '../../commands/shared/readers/read-results.ts';
import { readBugFile, writeBugFile } from '../../commands/shared/bugs/bug-file.ts';
import { Termination } from '../../core/concurrent/termination.ts';
import { messageOf } from '../../core/message-of.ts';
import type { Cause } from '../../core/verdict/cause.ts';
import { exitCodes } from '../../core/verdict/exit-codes.ts';
import { listBugs } from '../../diagnosis/bugs/run-bugs.ts';
import { reporters } from '../../reports/index.ts';
import { type Case, toPlainCase } from './case.ts';
import { createProgram } from './programs/runtime.ts';
import { enterProject, systemFile } from './project.ts';
import { CommandClock } from './world/command-clock.ts';
import type { ClusterRecord } from './world/record.ts';
import { installSubject } from './world/world.ts';

/** What a command has said. */
interface Said {
  readonly exitCode: number;
  /** The headline, without its verdict. */
  readonly reason: string;
  /** The rest of the summary. */
  readonly text: string;
  /** Whether `--time-limit` has left out a seed, or has ended its run. */
  readonly hasReachedTimeLimit: boolean;
  /** The causes of the violations that fail the command, each with the seed of its run. */
  readonly causes: readonly { readonly seed: number; readonly cause: Cause }[];
}

export interface Trial extends Said {
  /** The truth about each cluster that the command has started. */
  readonly records: readonly ClusterRecord[];
}

/** A campaign has two seeds. */
function getLastSeed({ seed }: Case): number {
  return seed + 1;
}

/**
 * Returns the only options that differ from the defaults. They make a run small, because its cost is that of its
 * requests. A replicated subject keeps the faults of a default run. A service gets two rounds instead of five, and
 * most services get a third of the races.
 */
function getSize({ kind, bug, seed }: Case): { time: string; rate?: number; ops?: number } {
  if (kind !== 'service') return { time: '20s', rate: 10 };
  const racesAllPairs = bug === 'lost-update' || seed % 8 === 0;
  return { time: '8s', ...(!racesAllPairs && { ops: 300 }) };
}

/** Runs the command of a case in a project of its own. Only one case can run at a time in a process. */
export async function executeCase(given: Case): Promise<Trial> {
  using _project = enterProject(given);
  using _reports = omitReports();
  if (given.bugFile !== undefined) await createBugFile(given);
  // A known bug that showed in every run would make the campaign unknown.
  return await meetSubject(
    given,
    (seed) => given.bugFile === 'known' && seed === getLastSeed(given),
    (signal) =>
      given.command === 'run' ? performRun(given, signal) : performCampaign(given, signal),
  );
}

/** Rendering a run's pages and charts would take several times as long as the run. */
function omitReports(): Disposable {
  const all = { ...reporters };
  for (const name of Object.keys(all)) Reflect.deleteProperty(reporters, name);
  return { [Symbol.dispose]: () => void Object.assign(reporters, all) };
}

async function meetSubject<Result>(
  given: Case,
  hasKnownRace: (seed: number) => boolean,
  command: (signal: AbortSignal) => Promise<Result>,
): Promise<Result & Pick<Trial, 'records'>> {
  const { signalAtMs = Infinity, timeLimitMs = Infinity, isMachineSlow = false } = given;
  const records: ClusterRecord[] = [];
  using commandClock = new CommandClock();
  using _world = installSubject({
    getSubject: (seed) =>
      given.isBugRare === true && seed !== getLastSeed(given)
        ? { ...given, bug: undefined }
        : given,
    createProgram: (host, seed) => createProgram(host, given, hasKnownRace(seed)),
    isCutShort: () => commandClock.elapsedMs >= Math.min(signalAtMs, timeLimitMs),
    isMachineSlow,
    commandClock,
    records,
  });
  const termination = new AbortController();
  if (signalAtMs < Infinity)
    setTimeout(() => termination.abort(new Termination('SIGTERM')), signalAtMs);
  return { ...(await command(termination.signal)), records };
}

async function performRun(given: Case, signal: AbortSignal): Promise<Said> {
  try {
    const result = await run({
      system: systemFile,
      world: 'local',
      seed: given.seed,
      ...getSize(given),
      signal,
    });
    const { exitCode, reason, text } = createRunOutcome(result.run, {
      verbose: false,
      notes: result.problems,
    });
    const causes = (result.causes ?? []).map((cause) => ({ seed: given.seed, cause }));
    return { exitCode, reason, text, causes, hasReachedTimeLimit: false };
  } catch (error) {
    return describeError(error, signal);
  }
}

async function performCampaign(given: Case, signal: AbortSignal): Promise<Said> {
  const { seed, timeLimitMs } = given;
  try {
    const summary = await campaign({
      systems: systemFile,
      world: 'local',
      seeds: `${seed}..${getLastSeed(given)}`,
      ...getSize(given),
      ...(timeLimitMs !== undefined && { timeLimit: `${timeLimitMs}ms` }),
      signal,
    });
    const { exitCode, reason, text } = createCampaignOutcome(summary, { verbose: false });
    const causes = [];
    for (const { status, example } of summary.bugs) {
      if (status === 'known' || !example?.path) continue;
      const results = await readResults(example.path);
      const cause = results && listBugs(results)[example.bugNumber - 1]?.cause;
      if (cause !== undefined) causes.push({ seed: example.seed, cause });
    }
    return {
      exitCode,
      reason,
      text,
      causes,
      hasReachedTimeLimit: summary.reachedTimeLimit === true,
    };
  } catch (error) {
    return describeError(error, signal);
  }
}

/** As on the command line, an error after a signal counts as its echo. */
function describeError(error: unknown, signal: AbortSignal): Said {
  const exitCode = signal.aborted ? exitCodes.unknown : exitCodes.error;
  const cause =
    error instanceof Error && error.cause !== undefined ? `: ${messageOf(error.cause)}` : '';
  return {
    exitCode,
    reason: messageOf(error) + cause,
    text: '',
    causes: [],
    hasReachedTimeLimit: false,
  };
}

/** Has dtest remember a failure of an earlier version of the subject. If that version passes, the project gets no file. */
async function createBugFile(given: Case): Promise<void> {
  const bug = given.bugFile === 'fixed' ? given.bug : undefined;
  const earlier: Case = { ...toPlainCase(given), bug, isBugRare: false };
  await meetSubject(
    earlier,
    () => bug === undefined,
    async (signal) => {
      const { exitCode } = await performRun(earlier, signal);
      if (exitCode !== exitCodes.invalid) return;
      const { path } = await remember({ budget: 1 });
      if (given.bugFile === 'fixed')
        await writeBugFile({ ...(await readBugFile(path)), status: 'fixed' });
    },
  );
}
