import { count } from '../../reports/format.ts';
import { escapeOutput } from '../../reports/markup/terminal.ts';
import type { Progress } from '../../runner/test.ts';
import { wantsColor } from './color.ts';

/** The text of a progress line and the current stage. */
export interface ProgressLine {
  readonly text: string;
  readonly stage: string;
}

/** Shows progress on standard error: a live line on a terminal, and periodic lines otherwise. */
export interface StatusLine extends Disposable {
  /** Updates the progress. Without a terminal, a new stage is printed immediately. */
  show(line: ProgressLine): void;
  /** Prints a permanent line. */
  note(text: string): void;
}

const minIntervalMs = 5000;
const maxIntervalMs = 60_000;

/**
 * Creates the progress display on standard error: one updating line on a terminal, otherwise plain
 * lines. `waiting` is the sign of life until the first progress.
 */
export async function createStatusLine(quiet: boolean, waiting?: string): Promise<StatusLine> {
  if (quiet) return { show: ignore, note: ignore, [Symbol.dispose]: ignore };
  if (process.stderr.isTTY) return liveLine(waiting);
  return createPlainLines((text) => process.stderr.write(`${escapeOutput(text)}\n`), waiting);
}

async function liveLine(waiting = ''): Promise<StatusLine> {
  const { default: ora } = await import('ora');
  const spinner = ora({
    text: waiting,
    stream: process.stderr,
    discardStdin: false,
    color: wantsColor(process.stderr) ? 'cyan' : false,
  }).start();
  return {
    show: ({ text }) => {
      spinner.text = escapeOutput(text);
    },
    note: (text) => {
      spinner.stopAndPersist({ symbol: '·', text: escapeOutput(text) });
      spinner.start();
    },
    [Symbol.dispose]: () => {
      spinner.stop();
    },
  };
}

/**
 * Prints each new stage, and then the progress at intervals that double. A text that was printed
 * before returns only as a sign of life, with the elapsed time.
 */
export function createPlainLines(write: (text: string) => void, waiting?: string): StatusLine {
  const startedMs = performance.now();
  const printed = new Set<string>();
  let current: ProgressLine | undefined;
  if (waiting !== undefined) {
    current = { text: waiting, stage: waiting };
    printed.add(waiting);
  }
  let intervalMs = minIntervalMs;
  let printedMs = startedMs;
  const print = (text: string, nextIntervalMs: number): void => {
    printedMs = performance.now();
    intervalMs = Math.min(nextIntervalMs, maxIntervalMs);
    write(printed.has(text) ? `${text} · ${seconds(printedMs - startedMs)} s so far` : text);
    printed.add(text);
  };
  const printIfDue = (): void => {
    if (current === undefined || performance.now() - printedMs < intervalMs) return;
    print(current.text, 2 * intervalMs);
  };
  const timer = setInterval(printIfDue, 1000).unref();
  return {
    show(line) {
      const isNew = line.stage !== current?.stage && !printed.has(line.text);
      current = line;
      if (isNew) print(line.text, minIntervalMs);
      // Synchronous work blocks the timer.
      else printIfDue();
    },
    note: write,
    [Symbol.dispose]: () => clearInterval(timer),
  };
}

/** Builds the progress line of a run. */
export function describeRun(progress: Progress): ProgressLine {
  const { phase, message = '' } = progress;
  return { text: describe(progress), stage: `${phase}${phase === 'starting' ? message : ''}` };
}

/** `running 12/30 s · 1,240 ops/s · 9,812 ok 310 mismatch 3 fail 1 indeterminate · leader n2 · n3 cut off` */
function describe(progress: Progress): string {
  const { phase, elapsedMs, totalMs, opsPerSecond, faults, leader } = progress;
  const { ok, fail, info, mismatch } = progress;
  // What follows the verdict has no phase of its own.
  if (phase === 'checking' && progress.message !== undefined) return progress.message;
  // Faults that wait for the system extend the run.
  const total = elapsedMs > totalMs ? '' : `/${seconds(totalMs)}`;
  const parts: string[] = [
    phase === 'running' ? `running ${seconds(elapsedMs)}${total} s` : labels[phase],
  ];
  if (progress.message !== undefined) parts.push(progress.message);
  if (ok + fail + info > 0) {
    if (phase === 'running') parts.push(`${count(Math.round(opsPerSecond))} ops/s`);
    const mismatches = mismatch > 0 ? ` ${count(mismatch)} mismatch` : '';
    parts.push(
      `${count(ok)} ok${mismatches} ${count(fail - mismatch)} fail ${count(info)} indeterminate`,
    );
  }
  if (progress.leaders !== undefined) parts.push(`leaders ${progress.leaders.join(', ')}`);
  else if (leader !== undefined) parts.push(`leader ${leader}`);
  parts.push(...faults);
  return parts.join(' · ');
}

const labels = {
  starting: 'starting the cluster',
  running: 'running',
  healing: 'healing',
  final: 'checking recovery',
  stopping: 'removing the cluster',
  checking: 'checking the history',
} as const;

export function seconds(ms: number): string {
  return Math.floor(ms / 1000).toFixed(0);
}

function ignore(): void {
  // Quiet mode prints no progress.
}
