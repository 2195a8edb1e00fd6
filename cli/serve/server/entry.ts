import { readFile, stat } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { type JsonObject, isObject } from '../../../core/json.ts';
import { quoteSavedCommand } from '../../../api/saved-data/saved-command.ts';
import { benchToSide } from '../../../benchmark/compare/bench-side.ts';
import { computeMean } from '../../../benchmark/compare/intervals.ts';
import { runMetrics } from '../../../benchmark/compare/run-side.ts';
import { describeSubjectCell } from '../../../reports/benchmark/cell-labels.ts';
import type { Bench } from '../../../core/run/bench.ts';
import type { RunStats } from '../../../core/run/run.ts';
import type { Validity } from '../../../core/verdict/verdict.ts';
import { plural } from '../../../reports/format.ts';
import { isInUse } from '../../../api/directory-owner.ts';
import { progressFile } from '../../../results/progress-file.ts';
import { type Related, findCampaign, listSavedRuns } from './related.ts';
import { filterItems } from '../../../diagnosis/evidence/json.ts';
import { type ResultKind, detectKind, resultKinds } from '../../../results/kinds.ts';
import { readResults } from '../../../api/readers/read-results.ts';
import { readBench } from '../../../benchmark/run/read-bench.ts';
import { upgradeValue } from '../../../results/format.ts';

/** The summary of a result directory, for the list. Its strings are untrusted and truncated. */
export interface Entry {
  readonly kind: ResultKind;
  readonly name: string;
  readonly timestamp: string;
  /** ISO 8601. Falls back to the timestamp in the directory's name. */
  readonly startedAt: string;
  readonly system: string;
  readonly workload: string;
  readonly world: string;
  /** `broken` means that its files cannot be parsed, so its outcome is unknown. */
  readonly state: 'finished' | 'running' | 'unfinished' | 'broken';
  /** Null until it is finished. */
  readonly valid: Validity | null;
  readonly reason: string;
  readonly command: string;
  /**
   * Metrics by name. For a benchmark they are keyed by cell and name, such as `raft n3 c64
   * throughput`.
   */
  readonly metrics: Readonly<Record<string, number>>;
  /** For a benchmark, its cells in words, by their IDs. */
  readonly cellLabels?: Readonly<Record<string, string>>;
  readonly related: readonly Related[];
}

/** dtest never writes a larger file, so its contents are ignored. */
const maxFileBytes = 256 * 1024 * 1024;

/**
 * Reads the summary of a result directory. Never throws. Returns `null` if it is not a dtest
 * result.
 */
export async function readEntry(path: string, nowMs: number): Promise<Entry | null> {
  const kind = detectKind(path);
  if (kind === undefined) return null;
  const { marker, end } = resultKinds[kind];
  const first = await tryReadJson(join(path, marker));
  const startedAt = parseStartTime(first?.startedAt, basename(path));
  const named = { kind, name: basename(dirname(path)), timestamp: basename(path), startedAt };
  if (kind === 'bench') {
    const parsed = describeBench((await readBench(path).catch(() => ({}))) as Bench);
    const state = await getBenchState(path, nowMs);
    if (parsed.valid === null) return { ...named, ...parsed, state: 'broken' };
    const valid = state === 'finished' ? parsed.valid : null;
    return { ...named, ...parsed, state, valid };
  }
  const stored = await tryReadJson(join(path, end));
  const last = kind === 'run' && stored !== null ? await withVerdict(stored, path) : stored;
  const parsed = describe(kind, first, last ?? {});
  if (parsed.workload === '' || (last !== null && parsed.valid === null)) {
    const reason = `its ${parsed.workload === '' ? marker : end} cannot be read`;
    return { ...named, ...parsed, state: 'broken', reason };
  }
  // A resumed campaign still has the summary of its first part.
  const open = await getOpenState(path, nowMs);
  const isOver = last !== null && (kind !== 'campaign' || open !== 'running');
  const state = isOver ? 'finished' : open;
  return { ...named, state, ...parsed, valid: isOver ? parsed.valid : null };
}

/** The list shows what it can of a damaged run, but a pass only if the reader of results accepts it. */
async function withVerdict(stored: JsonObject, path: string): Promise<JsonObject> {
  if (stored.valid !== 'valid') return stored;
  const results = await readResults(path).catch(() => undefined);
  return { ...stored, valid: results?.valid ?? 'unknown' };
}

/** A benchmark has finished once it has removed its progress file. */
export async function getBenchState(path: string, nowMs: number): Promise<Entry['state']> {
  const found = await stat(join(path, progressFile)).catch(() => null);
  return found === null ? 'finished' : getOpenState(path, nowMs);
}

async function getOpenState(path: string, nowMs: number): Promise<'running' | 'unfinished'> {
  return (await isInUse(path, nowMs)) ? 'running' : 'unfinished';
}

/** Returns null if the file is missing, and an empty object if it contains no usable one. */
async function tryReadJson(path: string): Promise<JsonObject | null> {
  try {
    const { size } = await stat(path);
    if (size > maxFileBytes) return {};
    const value: unknown = JSON.parse(await readFile(path, 'utf8'));
    return value === null || isObject(value) ? value : {};
  } catch (error) {
    // A file that exists but is unreadable still marks the end.
    return (error as NodeJS.ErrnoException).code === 'ENOENT' ? null : {};
  }
}

export type EntrySummary = Omit<Entry, 'kind' | 'name' | 'timestamp' | 'state' | 'startedAt'>;

function describe(
  kind: Exclude<ResultKind, 'bench'>,
  first: JsonObject | null,
  last: JsonObject,
): EntrySummary {
  switch (kind) {
    case 'run': {
      const plan = isObject(first?.plan) ? first.plan : {};
      return {
        system: systemText(plan),
        workload: text(plan.workload),
        world: text(upgradeValue('world', plan.world)),
        valid: validityOf(last.valid),
        reason: text(last.reason),
        command: text(quoteSavedCommand(first?.command)),
        metrics: finite(() => readRunMetrics(last.stats as unknown as RunStats)),
        related: findCampaign(first?.facts),
      };
    }
    case 'campaign':
      return {
        system: 'several',
        workload: typeof first?.seeds === 'string' ? `seeds ${text(first.seeds)}` : '',
        world: /--world (?<name>\w+)/u.exec(text(first?.command))?.groups?.name ?? 'sim',
        valid: validityOf(last.valid),
        reason: text(last.reason),
        command: text(quoteSavedCommand(first?.command)),
        metrics: {},
        related: listSavedRuns(last),
      };
    case 'exploration': {
      const scenarios = filterItems(last.scenarios, isObject);
      return {
        system: text(last.system),
        workload: text(scenarios.map(({ name }) => text(name)).join(', ')),
        world: 'local',
        valid: validityOf(last.valid),
        reason: text(scenarios.find(({ valid }) => valid === last.valid)?.reason),
        command: '',
        metrics: {},
        related: [],
      };
    }
  }
}

/** Summarizes a benchmark's results so far. A malformed benchmark yields an empty summary. */
export function describeBench(bench: Bench): EntrySummary {
  try {
    const side = benchToSide(bench, { label: '', path: '', named: true });
    const metrics = side.cells.flatMap(({ name, rounds }) =>
      Object.entries(rounds).map(([figure, values]) => [
        `${text(name)} ${figure}`,
        computeMean(values.filter((value) => value !== null)),
      ]),
    );
    return {
      system: text([...new Set(bench.cells.map(({ subject }) => subject))].join(', ')),
      workload: text([...new Set(bench.cells.map(({ mix }) => mix.name))].join(', ')),
      world: text([...new Set(bench.cells.map(({ world }) => world))].join(', ')),
      valid: side.valid === 'valid' && (bench.failures ?? []).length > 0 ? 'unknown' : side.valid,
      reason: reasonOf(bench, side.valid),
      command: text(quoteSavedCommand(bench.command)),
      metrics: finite(() => Object.fromEntries(metrics) as Record<string, number>),
      cellLabels: Object.fromEntries(
        bench.cells.map((cell) => [text(cell.id), text(describeSubjectCell(cell, []))]),
      ),
      related: [],
    };
  } catch {
    return {
      system: '',
      workload: '',
      world: '',
      valid: null,
      command: '',
      metrics: {},
      related: [],
      reason: 'its bench.json cannot be read',
    };
  }
}

/**
 * Summarizes the number of rounds, the failed rounds and the reason of the first non-valid round.
 */
function reasonOf(bench: Bench, valid: Validity): string {
  const { cells, rounds } = bench;
  const size = `${plural(cells.length, 'cell')}, ${plural(rounds.length, 'round')}`;
  const failed = (bench.failures ?? []).length;
  const gaps = failed === 0 ? '' : `, ${plural(failed, 'other')} could not be measured`;
  const wrong = rounds.find(({ verdict }) => valid !== 'valid' && verdict.valid === valid);
  return text(`${size}${gaps}${wrong === undefined ? '' : `: ${wrong.verdict.reason}`}`);
}

function systemText(plan: JsonObject): string {
  const bug = isObject(plan.settings) ? text(plan.settings.bug) : '';
  return bug === '' || bug === 'none' ? text(plan.system) : `${text(plan.system)} with ${bug}`;
}

/** Keeps the finite metrics. Malformed files yield none. */
function finite(read: () => Readonly<Record<string, number | null>>): Record<string, number> {
  try {
    const parsed = Object.entries(read()).filter((entry): entry is [string, number] =>
      Number.isFinite(entry[1]),
    );
    return Object.fromEntries(parsed);
  } catch {
    return {};
  }
}

const maxTextLength = 300;

/** Returns a truncated string, or an empty string for any other type. */
function text(value: unknown): string {
  return typeof value === 'string' ? value.slice(0, maxTextLength) : '';
}

function validityOf(value: unknown): Validity | null {
  return value === 'valid' || value === 'invalid' || value === 'unknown' ? value : null;
}

function parseStartTime(value: unknown, timestamp: string): string {
  const parsed = typeof value === 'string' ? new Date(value) : new Date(Number.NaN);
  if (!Number.isNaN(parsed.getTime())) return parsed.toISOString();
  const [date = '', time = ''] = timestamp.split('T');
  const stamp = new Date(`${date}T${time.slice(0, 8).replaceAll('-', ':')}Z`);
  return Number.isNaN(stamp.getTime()) ? new Date(0).toISOString() : stamp.toISOString();
}

function readRunMetrics(stats: RunStats): ReturnType<typeof runMetrics> {
  return runMetrics(stats.periods?.underFaults ?? stats.periods?.withoutFaults ?? stats);
}
