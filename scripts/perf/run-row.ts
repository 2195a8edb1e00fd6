import type { Validity } from '../../core/verdict.ts';
import type { Row, Source } from './goals/row.ts';
import type { Limits, Measurement, Result, HistoryFile } from './measure/assignment.ts';
import { type Attempt, measureInNewProcess } from './measure/fresh-process.ts';
import { type OtherAttempt, type OtherPass, runOtherChecker } from './measure/other-checker.ts';
import type { HistoryFiles } from './histories/history-files.ts';
import { median } from './statistics.ts';

export interface Setup {
  readonly files: HistoryFiles;
  readonly limits: Limits;
  /** Another checker's command, to be run in alternation. */
  readonly other: string | null;
  /** Measurements per row, of which the median is reported. */
  readonly runs: number;
  readonly timeoutMs: number;
  /** Reports progress periodically for rows with many files. */
  readonly onFiles: (done: number, files: number) => void;
}

/** The result of one row. */
export interface RowResult {
  readonly row: Row;
  /** Null if nothing was measured, in which case `note` gives the reason. */
  readonly ours: RowMetrics | null;
  readonly other: RowMetrics | null;
  readonly note: string | null;
}

/** Medians over all runs. */
export interface RowMetrics {
  readonly cpuMs: number;
  /** Null for another checker. */
  readonly evidenceMs: number | null;
  readonly peakMb: number;
  readonly runs: number;
  readonly verdicts: VerdictCounts;
  /** Null if the checker does not count steps. */
  readonly steps: number | null;
  readonly algorithms: readonly string[];
}

export interface VerdictCounts {
  readonly files: number;
  readonly right: number;
  readonly wrong: number;
  readonly unknown: number;
  /** The verdict, if the row has a single file. */
  readonly only: Validity | null;
}

/** A row that takes longer than this is measured once. */
const onceAboveMs = 8_000;

/**
 * Measures one checker benchmark case, alternating between dtest and the external checker if there
 * is one, in a new process each time.
 */
export async function runRow(row: Row, setup: Setup): Promise<RowResult> {
  const { work } = row;
  switch (work.kind) {
    case 'absent':
      return { row, ours: null, other: null, note: work.reason };
    case 'stream': {
      const { history, question } = work;
      const { limits, timeoutMs } = setup;
      const weighEvery = history.operations / 10;
      const assignment = { kind: 'stream', history, question, weighEvery, limits } as const;
      const attempt = await measureInNewProcess(assignment, timeoutMs);
      return toRowResult(row, [attempt], [question.expected]);
    }
    case 'each':
      return await runEach(row, work.sources, setup);
    case 'together':
      return await runTogether(row, work, setup);
  }
}

async function runTogether(
  row: Row,
  { sources, passes }: { readonly sources: readonly Source[]; readonly passes: number },
  { files, limits, other, runs, timeoutMs }: Setup,
): Promise<RowResult> {
  using subjects = files.of(sources);
  const expected = subjects.list.map((subject) => subject.expected);
  const ours: Attempt[] = [];
  const theirs: OtherAttempt[] = [];
  for (let run = 0; run < runs; run++) {
    if (shouldRepeat(ours)) {
      const assignment = { kind: 'check', subjects: subjects.list, passes, limits } as const;
      ours.push(await measureInNewProcess(assignment, timeoutMs));
    }
    if (other !== null && shouldRepeat(theirs)) {
      theirs.push(await runOtherChecker(subjects.list, { command: other, passes, timeoutMs }));
    }
  }
  const result = toRowResult(row, ours, expected);
  return other === null ? result : withOther(result, theirs, expected);
}

/** Whether to measure again: not if the last attempt failed, was inconclusive or was slow. */
function shouldRepeat(attempts: readonly (Attempt | OtherAttempt)[]): boolean {
  const last = attempts.at(-1);
  if (last === undefined) return true;
  if (last.kind === 'failed' || last.pass.cpuMs > onceAboveMs) return false;
  const { pass } = last;
  const verdicts = 'verdicts' in pass ? pass.verdicts : pass.results.map(({ valid }) => valid);
  return !verdicts.includes('unknown');
}

const filesPerProgress = 25;

/** Measures each file once, in a separate process. */
async function runEach(
  row: Row,
  sources: readonly Source[],
  { files, limits, timeoutMs, onFiles }: Setup,
): Promise<RowResult> {
  const results: Result[] = [];
  const notes: string[] = [];
  const expected: (Validity | null)[] = [];
  let cpuMs = 0;
  let evidenceMs = 0;
  let peakMb = 0;
  using subjects = files.of(sources);
  for (const subject of subjects.list) {
    const assignment = { kind: 'check', subjects: [subject], passes: 1, limits } as const;
    const attempt = await measureInNewProcess(assignment, timeoutMs);
    expected.push(subject.expected);
    if (expected.length % filesPerProgress === 0) onFiles(expected.length, subjects.list.length);
    if (attempt.kind === 'failed') {
      notes.push(`${nameOf(subject)}: ${attempt.reason}`);
      results.push({ valid: 'unknown', steps: null, algorithm: null, summary: '' });
      continue;
    }
    cpuMs = Math.max(cpuMs, attempt.pass.cpuMs);
    evidenceMs = Math.max(evidenceMs, attempt.pass.evidenceMs);
    peakMb = Math.max(peakMb, attempt.pass.peakMb);
    results.push(...attempt.pass.results);
    const verdict = attempt.pass.results[0]?.valid;
    if (verdict !== subject.expected) notes.push(`${nameOf(subject)} is ${String(verdict)}`);
  }
  const ours = toMetrics([{ cpuMs, evidenceMs, peakMb, wallMs: 0, results }], expected);
  return { row, ours, other: null, note: notes.length === 0 ? null : notes.join('; ') };
}

function nameOf({ file }: HistoryFile): string {
  return file.split('/').slice(-2).join('/');
}

function toRowResult(
  row: Row,
  attempts: readonly Attempt[],
  expected: readonly (Validity | null)[],
): RowResult {
  const passes = attempts.flatMap((each) => (each.kind === 'measured' ? [each.pass] : []));
  const failure = attempts.find((each) => each.kind === 'failed');
  const ours = passes.length === 0 ? null : toMetrics(passes, expected);
  return { row, ours, other: null, note: failure?.reason ?? null };
}

function withOther(
  result: RowResult,
  attempts: readonly OtherAttempt[],
  expected: readonly (Validity | null)[],
): RowResult {
  const passes = attempts.flatMap((each) => (each.kind === 'measured' ? [each.pass] : []));
  const failure = attempts.find((each) => each.kind === 'failed');
  const theirs = failure === undefined ? [] : [`the other checker: ${failure.reason}`];
  const notes = [...(result.note === null ? [] : [result.note]), ...theirs];
  const note = notes.length === 0 ? null : notes.join('; ');
  return { ...result, note, other: passes.length === 0 ? null : toOtherMetrics(passes, expected) };
}

function toMetrics(
  passes: readonly Measurement[],
  expected: readonly (Validity | null)[],
): RowMetrics {
  const results = passes.flatMap((pass) => pass.results);
  const first = passes[0]?.results ?? [];
  const steps = first.map((result) => result.steps);
  return {
    ...medians(passes),
    evidenceMs: median(passes.map(({ evidenceMs }) => evidenceMs)),
    // Keep the worst run's verdicts, so that a verdict that varies between runs is visible.
    verdicts: worstOf(
      passes.map((pass) =>
        countVerdicts(
          pass.results.map(({ valid }) => valid),
          expected,
        ),
      ),
    ),
    steps: steps.includes(null) ? null : steps.reduce<number>((sum, each) => sum + (each ?? 0), 0),
    algorithms: [
      ...new Set(results.flatMap(({ algorithm }) => algorithm?.split(', ') ?? [])),
    ].sort(),
  };
}

function toOtherMetrics(
  passes: readonly OtherPass[],
  expected: readonly (Validity | null)[],
): RowMetrics {
  return {
    ...medians(passes),
    evidenceMs: null,
    verdicts: worstOf(passes.map((pass) => countVerdicts(pass.verdicts, expected))),
    steps: null,
    algorithms: [],
  };
}

function medians(
  passes: readonly { readonly cpuMs: number; readonly peakMb: number }[],
): Pick<RowMetrics, 'cpuMs' | 'peakMb' | 'runs'> {
  return {
    cpuMs: median(passes.map(({ cpuMs }) => cpuMs)),
    peakMb: median(passes.map(({ peakMb }) => peakMb)),
    runs: passes.length,
  };
}

/** Counts the right, wrong and unknown verdicts, given the expected ones. */
export function countVerdicts(
  verdicts: readonly Validity[],
  expected: readonly (Validity | null)[],
): VerdictCounts {
  const isWrong = (verdict: Validity, at: number): boolean => {
    const truth = expected[at] ?? null;
    return verdict !== 'unknown' && truth !== null && verdict !== truth;
  };
  const unknown = verdicts.filter((verdict) => verdict === 'unknown').length;
  const wrong = verdicts.filter(isWrong).length;
  const right = verdicts.length - unknown - wrong;
  const only = verdicts.length === 1 ? (verdicts[0] ?? null) : null;
  return { files: verdicts.length, right, wrong, unknown, only };
}

function worstOf(all: readonly VerdictCounts[]): VerdictCounts {
  const [first] = all.toSorted(
    (one, other) => other.wrong - one.wrong || other.unknown - one.unknown,
  );
  if (first === undefined) throw new Error('expected at least one run, got none');
  return first;
}
