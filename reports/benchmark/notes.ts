import type { Bench, BenchRound, Pinning } from '../../core/run/bench.ts';
import { duration, plural } from '../format.ts';
import { oneLine } from '../markup/one-line.ts';
import { describeCellById } from './cell-labels.ts';
import { type MeasuredCell, summarizeCells } from './cells.ts';
import { formatFindingLines } from '../findings.ts';
import { findStallMs } from './stalls.ts';
import { isObject } from '../../core/json.ts';

/** The printed length of a round's error; `bench.json` has the full text. */
const maxReasonLength = 500;

/** Lists the rounds that failed the check or could not be measured. They precede the metrics. */
export function listProblems(bench: Bench): string[] {
  return [...verdictLines(bench), ...listRoundFindings(bench), ...failureLines(bench)];
}

/** Lists the reasons to read the metrics with care, grouped by kind. */
export function listNotes(bench: Bench): string[][] {
  const general = [
    describePublishedPorts,
    describeWeakConsistency,
    describeIntegerValues,
    describeShortWarmUp,
    describeStalls,
  ];
  return [general.flatMap((note) => note(bench) ?? []), bottleneckLines(summarizeCells(bench))];
}

/** Formats one line for each cause among the findings that are not the reason for a round's verdict. */
export function listRoundFindings(bench: Bench): string[] {
  const all = bench.rounds.flatMap(({ cell, round, verdict: { reason, findings = [] } }) =>
    findings
      .filter(({ summary }) => !reason.includes(summary))
      .map((finding) => ({ where: `${describeCellById(bench, cell)}, round ${round}`, finding })),
  );
  const groups = Map.groupBy(all, ({ finding }) => `${finding.status} ${finding.cause}`);
  return [...groups.values()].flatMap(([first, ...others]) => {
    if (first === undefined) return [];
    const more = others.length > 0 ? ` and ${plural(others.length, 'other round')}` : '';
    return formatFindingLines([first.finding]).map(
      (line) => `${first.where}${more}: ${oneLine(line, 800)}`,
    );
  });
}

function verdictLines(bench: Bench): string[] {
  const wrong = bench.rounds.filter(({ verdict }) => verdict.valid !== 'valid');
  const byReason = Map.groupBy(wrong, ({ verdict }) => `${verdict.valid}: ${verdict.reason}`);
  return [...byReason].map(([reason, all]) => {
    const [first] = all;
    const more = all.length > 1 ? ` and ${plural(all.length - 1, 'other round')}` : '';
    return `${describeCellById(bench, first?.cell ?? '')}, round ${first?.round ?? 0}${more}: ${reason}`;
  });
}

/** Formats one line per cell, so that a cluster that never starts does not hide other failures. */
function failureLines(bench: Bench): string[] {
  return [...Map.groupBy(bench.failures ?? [], ({ cell }) => cell)].map(
    ([cell, all]) =>
      `✗ ${describeCellById(bench, cell)}: ${plural(all.length, 'round')} could not be measured: ${oneLine(all[0]?.why ?? '', maxReasonLength)}`,
  );
}

/** Warns about cells that dtest itself limited, or whose system fell behind the offered rate. */
function bottleneckLines(measured: readonly MeasuredCell[]): string[] {
  return measured.flatMap(({ label, rounds, limitedBy }) => {
    if (limitedBy !== null) return `△ ${label}: limited by ${limitedBy}`;
    const isBehind = rounds.some(({ unissued }) => unissued > 0);
    return isBehind ? `${label}: not all operations were sent, so real latencies are worse` : [];
  });
}

/** Returns a warning if the clients reached containers through Docker's forwarder, otherwise `null`. */
export function describePublishedPorts({
  facts: { clusters },
}: Pick<Bench, 'facts'>): string | null {
  const isPublished = (facts: unknown): boolean => isObject(facts) && facts.reach === 'published';
  if (!isObject(clusters) || !Object.values(clusters).some(isPublished)) return null;
  return "every request crossed Docker's port forwarder, which may be the bottleneck and hide a difference; use --world local, or run dtest in a container of that engine";
}

/** Returns a warning if rounds were valid but not linearizable, otherwise `null`. */
function describeWeakConsistency(bench: Bench): string | null {
  const { rounds } = bench;
  const weaker = rounds.filter(({ verdict }) => verdict.isLinearizable === false);
  if (weaker.length === 0) return null;
  const cells = [...new Set(weaker.map(({ cell }) => describeCellById(bench, cell)))];
  return `${weaker.length} of ${rounds.length} rounds had stale or missing values, which the system's guarantee allows: ${cells.join('; ')}`;
}

/** Returns a warning if a system was measured with integers instead of strings, otherwise `null`. */
function describeIntegerValues({ cells, rounds }: Bench): string | null {
  const ids = new Set(rounds.filter((each) => each.hasIntegerValues).map(({ cell }) => cell));
  const subjects = new Set(cells.filter(({ id }) => ids.has(id)).map(({ subject }) => subject));
  if (subjects.size === 0) return null;
  return `${[...subjects].join(', ')}: measured with small integers instead of --value-size, because a string that was written was not read back`;
}

const maxNamedStalls = 3;

/** Returns a warning if rounds stalled without a fault, otherwise `null`. */
function describeStalls(bench: Bench): string | null {
  const stalls = bench.rounds.flatMap((round) => {
    const stallMs = findStallMs(round);
    if (stallMs === null) return [];
    return `${describeCellById(bench, round.cell)}, round ${round.round} (${duration(stallMs)})`;
  });
  if (stalls.length === 0) return null;
  const named = stalls.slice(0, maxNamedStalls).join('; ');
  const rest = stalls.length > maxNamedStalls ? `; and ${stalls.length - maxNamedStalls} more` : '';
  return `${plural(stalls.length, 'round')} stalled without a fault, and the figures include that: ${named}${rest}`;
}

/** Returns a warning if a system's throughput still rose in three quarters of its rounds. */
function describeShortWarmUp({ cells, rounds }: Bench): string | null {
  const steady = cells.filter(({ fault }) => fault === null);
  const rising = [...Map.groupBy(steady, ({ subject }) => subject)].flatMap(([subject, own]) => {
    const measured = rounds.filter(({ cell }) => own.some(({ id }) => id === cell));
    return measured.filter(isRising).length >= Math.max(3, 0.75 * measured.length) ? subject : [];
  });
  if (rising.length === 0) return null;
  return `${rising.join(', ')}: throughput was still rising after the warm-up; use a longer --time`;
}

/** Returns whether the second half of the measured time was over 10 % faster than the first. */
function isRising({ windows, warmUpMs }: BenchRound): boolean {
  const counts = windows.filter(({ atMs }) => atMs >= warmUpMs).map(({ ok }) => ok);
  const half = Math.floor(counts.length / 2);
  const sumFrom = (at: number): number => counts.slice(at, at + half).reduce((a, b) => a + b, 0);
  return sumFrom(counts.length - half) > 1.1 * sumFrom(0);
}

/** Describes which CPUs a benchmark used: `generator on CPU 7, nodes on CPUs 0-6`. */
export function describePinning(pinning: Pinning): string {
  if ('whyNot' in pinning) return `none: ${pinning.whyNot}`;
  return `generator on ${formatCpus(pinning.generatorCpus)}, nodes on ${formatCpus(pinning.nodeCpus)}`;
}

function formatCpus(cpus: readonly number[]): string {
  const firsts = cpus.filter((cpu) => !cpus.includes(cpu - 1));
  const lasts = cpus.filter((cpu) => !cpus.includes(cpu + 1));
  const ranges = firsts.map((first, at) => [...new Set([first, lasts[at]])].join('-'));
  return `${cpus.length === 1 ? 'CPU' : 'CPUs'} ${ranges.join(',')}`;
}
