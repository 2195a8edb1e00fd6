import { count } from '../../reports/format.ts';
import { escapeOutput } from '../../reports/markup/terminal.ts';
import type { Progress } from '../../runner/test.ts';
import { wantsColor } from './color.ts';

/** Shows progress on standard error: a live line on a terminal, and periodic lines otherwise. */
export interface StatusLine extends Disposable {
  /** Updates the progress. */
  show(text: string): void;
  /** Prints a permanent line. */
  note(text: string): void;
}

/** A log needs only a sign of life, and more lines would bury the result. */
const intervalMs = 30_000;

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
    show: (text) => {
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

/** Prints the progress whenever nothing was printed for a while. If it has not changed, the elapsed time follows it. */
export function createPlainLines(write: (text: string) => void, waiting?: string): StatusLine {
  const startedMs = performance.now();
  let current = waiting;
  let printed: string | undefined;
  let printedMs = startedMs;
  const note = (text: string): void => {
    printedMs = performance.now();
    write(text);
  };
  const printIfDue = (): void => {
    const nowMs = performance.now();
    if (current === undefined || nowMs - printedMs < intervalMs) return;
    note(current === printed ? `${current} · ${seconds(nowMs - startedMs)} s so far` : current);
    printed = current;
  };
  const timer = setInterval(printIfDue, 1000).unref();
  return {
    show(text) {
      current = text;
      // Synchronous work blocks the timer.
      printIfDue();
    },
    note,
    [Symbol.dispose]: () => clearInterval(timer),
  };
}

/** `running 12/30 s · 1,240 ops/s · 9,812 ok 310 mismatch 3 fail 1 indeterminate · leader n2 · n3 cut off` */
export function describeRun(progress: Progress): string {
  const { phase, elapsedMs, totalMs, opsPerSecond, faults, leader } = progress;
  const { ok, fail, info, mismatch } = progress;
  // What follows the verdict has no phase of its own.
  if (phase === 'checking' && progress.message !== undefined) return progress.message;
  // Faults that wait for the system extend the run, and a workload that reports its own steps has no duration.
  const total = elapsedMs > totalMs || progress.message !== undefined ? '' : `/${seconds(totalMs)}`;
  const parts: string[] = [
    ...(progress.repetition === undefined ? [] : [`replay ${progress.repetition}`]),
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
