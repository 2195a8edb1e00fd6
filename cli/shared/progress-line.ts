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

const plainIntervalMs = 5000;

/**
 * Creates the progress display on standard error: one updating line on a terminal, otherwise plain
 * lines.
 */
export async function createStatusLine(quiet: boolean): Promise<StatusLine> {
  if (quiet) return { show: ignore, note: ignore, [Symbol.dispose]: ignore };
  return process.stderr.isTTY ? liveLine() : plainLines();
}

async function liveLine(): Promise<StatusLine> {
  const { default: ora } = await import('ora');
  const spinner = ora({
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

function plainLines(): StatusLine {
  let lastMs = -Infinity;
  let lastStage = '';
  const write = (text: string): void => void process.stderr.write(`${escapeOutput(text)}\n`);
  return {
    show: ({ text, stage }) => {
      const nowMs = performance.now();
      if (stage === lastStage && nowMs - lastMs < plainIntervalMs) return;
      lastMs = nowMs;
      lastStage = stage;
      write(text);
    },
    note: write,
    [Symbol.dispose]: ignore,
  };
}

/** Builds the progress line of a run. */
export function describeRun(progress: Progress): ProgressLine {
  const { phase, message = '' } = progress;
  return { text: describe(progress), stage: `${phase}${phase === 'starting' ? message : ''}` };
}

/** `running 12/30 s · 1,240 ops/s · 9,812 ok 310 mismatch 3 fail 1 info · leader n2 · n3 cut off` */
function describe(progress: Progress): string {
  const { phase, elapsedMs, totalMs, opsPerSecond, faults, leader } = progress;
  const { ok, fail, info, mismatch } = progress;
  const parts: string[] = [
    phase === 'running' ? `running ${seconds(elapsedMs)}/${seconds(totalMs)} s` : labels[phase],
  ];
  if (progress.message !== undefined) parts.push(progress.message);
  if (ok + fail + info > 0) {
    if (phase === 'running') parts.push(`${count(Math.round(opsPerSecond))} ops/s`);
    const mismatches = mismatch > 0 ? ` ${count(mismatch)} mismatch` : '';
    parts.push(`${count(ok)} ok${mismatches} ${count(fail - mismatch)} fail ${count(info)} info`);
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

function seconds(ms: number): string {
  return Math.floor(ms / 1000).toFixed(0);
}

function ignore(): void {
  // Quiet mode prints no progress.
}
