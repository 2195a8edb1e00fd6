// The process that `measure.ts` starts. It generates the history that its argument describes, checks
// it, and prints a `Measurement`.
import { getFormat } from '../../../histories/formats/index.ts';
import { type History, historyOf } from '../../../core/history/history.ts';
import { createChecker } from '../histories/checker.ts';
import { generateLines } from '../histories/generate.ts';
import type { HistoryOptions } from '../histories/history-options.ts';
import type { Measurement } from './measure.ts';
import { collectGarbage, watchPeakMemory } from './memory.ts';

function* generateText(options: HistoryOptions): Generator<string> {
  for (const line of generateLines(options)) yield `${line}\n`;
}

/** Parses the history from text, so that its events are the objects that a file would give. */
function loadHistory(options: HistoryOptions): History {
  return historyOf([...getFormat('jsonl').read(generateText(options), { file: 'generated' })]);
}

function cpuMsSince(start: NodeJS.CpuUsage): number {
  const { user, system } = process.cpuUsage(start);
  return (user + system) / 1000;
}

/** Formats a name, or a map from each name to the number of partitions that it decided. */
function formatAlgorithms(value: unknown): string {
  if (typeof value === 'string') return value;
  return typeof value === 'object' && value !== null ? Object.keys(value).join(', ') : '–';
}

const options = JSON.parse(process.argv[2] ?? '') as HistoryOptions;
const history = loadHistory(options);
const checker = createChecker(options.kind);
collectGarbage();

const readPeakMb = watchPeakMemory();
const checkStart = process.cpuUsage();
const verdict = await checker.check(history, { threads: 0 });
const cpuMs = cpuMsSince(checkStart);
const peakMb = readPeakMb();

// A verdict computes its evidence when it is first read.
const evidenceStart = process.cpuUsage();
const { valid, summary, details } = verdict;
const evidenceMs = cpuMsSince(evidenceStart);

const algorithms = formatAlgorithms(details?.algorithms ?? details?.algorithm);
const measurement: Measurement = { valid, summary, algorithms, cpuMs, evidenceMs, peakMb };
process.stdout.write(JSON.stringify(measurement));
