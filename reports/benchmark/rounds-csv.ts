// rounds.csv: one row for each round, with its parameters and figures, for other plotting tools.
import { formatGeography } from '../../core/cluster/geography.ts';
import type { Bench, BenchCell, BenchRound } from '../../core/run/bench.ts';
import { findLimit } from './cells.ts';
import { measureRound } from './round-metrics.ts';
import { findStallMs } from './stalls.ts';

/** Values by the names of their columns. A missing value is an empty field. */
type Row = Readonly<Record<string, string | number | null | undefined>>;

/** Renders the rounds in the order in which they ran, including those that could not be measured. */
export function renderRoundsCsv(bench: Bench): string {
  const { cells, rounds, failures = [] } = bench;
  const parameters = new Map(cells.map((cell) => [cell.id, listParameters(cell, bench)]));
  const settings = new Map(cells.map((cell) => [cell.id, listSettings(cell)]));
  const attempts = [...rounds, ...failures].sort((one, other) =>
    one.startedAt.localeCompare(other.startedAt),
  );
  const rows = attempts.map((attempt): Row => {
    const { cell, round, startedAt } = attempt;
    const result =
      'why' in attempt ? { verdict: 'not measured', reason: attempt.why } : listFigures(attempt);
    return {
      ...parameters.get(cell),
      round,
      started_at: startedAt,
      ...result,
      ...settings.get(cell),
    };
  });
  const names = new Set(rows.flatMap((row) => Object.keys(row)));
  const { figures = [], settingNames = [] } = Object.groupBy(names, (name) =>
    name.startsWith(settingPrefix) ? 'settingNames' : 'figures',
  );
  const columns = [...figures, ...settingNames];
  const lines = [columns, ...rows.map((row) => columns.map((name) => row[name]))];
  return lines.map((fields) => `${fields.map(formatField).join(',')}\n`).join('');
}

function listParameters(cell: BenchCell, { subjects = [], seed }: Bench): Row {
  const { load, mix, keys, geography } = cell;
  const subject = subjects.find(({ name }) => name === cell.subject);
  return {
    system: cell.subject,
    version: subject?.version,
    guarantee: subject?.guarantee,
    durability: subject?.durability,
    world: cell.world,
    nodes: cell.nodes,
    clients: load.clients,
    rate: load.kind === 'open' ? load.rate : null,
    arrivals: load.kind === 'open' ? load.arrivals : null,
    mix: mix.name,
    read_ratio: mix.shares.read ?? 0,
    value_bytes: cell.valueBytes,
    keys: keys.count,
    distribution: keys.distribution,
    distance: geography && formatGeography(geography),
    fault: cell.fault ?? 'none',
    seed,
  };
}

const settingPrefix = 'set_';

function listSettings({ settings }: BenchCell): Row {
  return Object.fromEntries(
    Object.entries(settings).map(([name, value]) => [`${settingPrefix}${name}`, value]),
  );
}

function listFigures(round: BenchRound): Row {
  const { counts, verdict, generator, faults } = round;
  const { metrics, lowerBounds } = measureRound(round);
  const { throughput, errors, serverCpu, withoutService, recovery, ...others } = metrics;
  const { messages, bytes, fsyncs, elections, ...latencies } = others;
  const nameLatency = (metric: string): string => `${metric.replaceAll('.', '_')}_ms`;
  return {
    verdict: verdict.valid,
    reason: verdict.valid === 'valid' ? null : verdict.reason,
    limited_by: findLimit([round]),
    stall_ms: findStallMs(round),
    warm_up_ms: round.warmUpMs,
    measured_ms: round.measuredMs,
    ...counts,
    unsent: round.unissued,
    throughput,
    errors_percent: errors,
    ...Object.fromEntries(Object.entries(latencies).map(([name, ms]) => [nameLatency(name), ms])),
    lower_bounds: lowerBounds.map(nameLatency).join(' '),
    server_cpu_us_per_op: serverCpu && 1000 * serverCpu,
    client_cpu_us_per_op: generator.cpuPerOperationUs,
    messages_per_op: messages,
    bytes_per_op: bytes,
    fsyncs_per_op: fsyncs,
    elections,
    fault_effect: faults.map(({ summary }) => summary).join('; '),
    without_service_ms: withoutService,
    recovery_ms: recovery,
  };
}

/** More digits than a measurement has would only show the errors of floating-point arithmetic. */
const maxDigits = 7;

/** Quotes a field as RFC 4180 does. A spreadsheet would run a text that begins like a formula. */
function formatField(value: Row[string]): string {
  if (typeof value === 'number') {
    if (!Number.isFinite(value)) return '';
    return String(Number.isInteger(value) ? value : Number(value.toPrecision(maxDigits)));
  }
  const text = value ?? '';
  const inert = /^[=+\-@\t\r]/u.test(text) && Number.isNaN(Number(text)) ? `'${text}` : text;
  return /[",\r\n]/u.test(inert) ? `"${inert.replaceAll('"', '""')}"` : inert;
}
