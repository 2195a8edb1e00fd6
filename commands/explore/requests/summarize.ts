// Joins the parts of a list of requests into the result of one scenario.
import { type Decision, decide } from '../../../core/verdict/decision.ts';
import { sumTallies } from '../../../core/cluster/real-node.ts';
import { everything } from '../../../core/system/statement.ts';
import { sortByCause } from '../../../reports/exploration/causes.ts';
import type {
  Comparison,
  Coverage,
  Failure,
  Problem,
  ScenarioResult,
} from '../../../core/run/exploration.ts';
import { countCases, formatCoverage } from '../../../reports/exploration/steps.ts';
import { plural } from '../../../reports/format.ts';
import { type Case, prefixRequests, splitRequests } from '../cases.ts';
import type { RequestList } from '../scenario.ts';
import type { SearchOptions, SearchResult } from '../search.ts';
import { getBareName } from '../snapshot/dialect.ts';
import { selectEntries } from './accept.ts';
import type { Application, SerialRunError } from './application.ts';
import type { SerialBehavior } from './serial-behavior.ts';
import type { ComparingRunner } from './comparing-runner.ts';
import { listConditions } from './conditions.ts';
import { listIneffective } from './ineffective.ts';
import { formatStatus } from './response.ts';

/** The races of two requests, or the faults of one. */
export interface Part {
  readonly requests: readonly string[];
  readonly pins: readonly Case[];
  /** Absent until the part starts. */
  runner?: ComparingRunner;
  /** Also absent if its first serial runs disagree. */
  search?: SearchResult;
}

interface Circumstances extends Pick<
  SearchOptions,
  'name' | 'testbed' | 'signal' | 'pins' | 'faults' | 'preemptions'
> {
  readonly list: RequestList;
  readonly application: Application;
  readonly behavior: SerialBehavior;
  readonly failedRun: SerialRunError | undefined;
  /** Crashes and logged violations outside any search. */
  readonly problems: readonly Problem[];
  readonly harnessError: string | undefined;
  readonly elapsedMs: number;
}

export function summarizeParts(
  parts: readonly Part[],
  circumstances: Circumstances,
): ScenarioResult {
  const { application, behavior } = circumstances;
  const { name, signal, pins, failedRun, problems, harnessError, elapsedMs } = circumstances;
  const results = parts.flatMap(({ search }) => search?.result ?? []);
  const cases = parts.flatMap((part) => addRequests(part, part.search?.result.cases));
  const disagreements = parts.flatMap(({ runner }) => runner?.disagreement ?? []);
  const all = listFailures(parts);
  const failures = all.filter(({ finding }) => (finding?.level ?? 'invalid') === 'invalid');
  const findings = all.filter((each) => !failures.includes(each));
  if (failedRun !== undefined) failures.push(failedRun.failure);
  const { valid, unmet } = decide(listConditions, {
    cases,
    failures,
    findings,
    disagreements,
    unrestored: [...application.unrestored],
    harnessError,
    isInterrupted: signal?.aborted === true,
    ineffective: listIneffective(behavior, circumstances.list, circumstances.testbed),
    hasComparedRows: behavior.serialRuns.some((run) => application.identify(run) !== ''),
    unmet: [
      ...problems.map(({ kind, message }) => ({
        id: kind,
        status: 'violated' as const,
        reason: message,
      })),
      ...parts.flatMap((part) => listUnmet(part, parts)),
    ],
    unfinished:
      (failedRun ?? harnessError ?? signal?.aborted)
        ? []
        : parts.filter(isUnfinished).map(({ requests }) => prefixRequests(requests, '').trim()),
  });
  const coverage = pins.length === 0 ? sumCoverage(results) : undefined;
  // An invalid verdict must not hide what else remained untested.
  const gaps = unmet
    .slice(1)
    .flatMap(({ status, reason }) => (status === 'violated' || cases.length === 0 ? [] : reason));
  const more = failures.length > 1 ? `; and ${plural(failures.length - 1, 'other finding')}` : '';
  // The part with the most interleavings left needs the most time.
  const leftOutBecause = results
    .toSorted(
      ({ leftOut: one }, { leftOut: other }) => (other.interleaving ?? 0) - (one.interleaving ?? 0),
    )
    .find((each) => each.leftOutBecause)?.leftOutBecause;
  const runsAlone = [...application.runsAlone.values()];
  return {
    name,
    valid,
    reason:
      unmet[0]?.reason.concat(more) ??
      describeSuccess(countCases({ cases }, 'passed'), coverage, findings),
    cases,
    ...(coverage && { coverage }),
    leftOut: sumTallies(results.map(({ leftOut }) => leftOut)),
    ...(leftOutBecause && { leftOutBecause }),
    failures: sortByCause(failures),
    baseline: {
      durationMs: runsAlone.reduce((sum, run) => sum + run.durationMs, 0),
      steps: runsAlone.flatMap(({ steps }) => steps),
    },
    warnings: [...new Set([...gaps, ...listWarnings(parts, circumstances)])],
    comparison: {
      requests: [...application.runsAlone.keys()],
      parts: parts.map((part) => ({ requests: part.requests, result: rate(part, parts) })),
      responses: Object.fromEntries(
        behavior.serialRuns
          .toReversed()
          .flatMap(({ responses }) => responses.slice(0, 1))
          .map((each) => [each.request, formatStatus(each)]),
      ),
      findings,
      notCompared: listNotCompared(parts, circumstances),
    },
    elapsedMs,
  };
}

function listWarnings(parts: readonly Part[], circumstances: Circumstances): readonly string[] {
  const { application, behavior } = circumstances;
  return [
    ...listObsolete(parts, circumstances).map(
      (entry) => `no finding matches '${entry}'; if it is fixed, remove it from \`accept\``,
    ),
    ...behavior.warnings,
    ...describeUnknownTables(application),
    ...circumstances.testbed.workers.map(
      (role) =>
        `rows that ${role.name} writes more than a second after a response may not be compared; check them in a scenario with \`eventually\``,
    ),
    ...parts.flatMap(({ search }) => search?.warnings ?? []),
  ];
}

function sumCoverage(results: readonly ScenarioResult[]): Coverage {
  const sum = (kind: keyof Coverage) => {
    const { covered = 0, total = 0 } = sumTallies(
      results.flatMap((each) => each.coverage?.[kind] ?? []),
    );
    return { covered, total };
  };
  return { commit: sum('commit'), request: sum('request'), conflict: sum('conflict') };
}

function describeSuccess(
  passed: number,
  coverage: Coverage | undefined,
  findings: readonly Failure[],
): string {
  const covered = coverage === undefined ? '' : formatCoverage(coverage);
  const levels = Map.groupBy(findings, ({ finding }) =>
    finding?.level === 'accepted' ? 'accepted finding' : `${finding?.level}`,
  );
  const counts = Array.from(levels, ([level, { length }]) => plural(length, level));
  return [`${plural(passed, 'case')} passed${covered && `, covering ${covered}`}`, ...counts].join(
    '; ',
  );
}

function addRequests<Item extends { readonly pin: string }>(
  { requests }: Part,
  items: readonly Item[] = [],
): readonly Item[] {
  const prefix = (pin: string): string => pin && prefixRequests(requests, pin);
  return items.map((item) => ({ ...item, pin: item.pin.split('; ').map(prefix).join('; ') }));
}

/** Lists each once, and the certain ones first. Rows that vary in any serial runs prove nothing. */
function listFailures(parts: readonly Part[]): readonly Failure[] {
  const unstable = parts.flatMap(({ runner }) => runner?.disagreement?.subjects ?? []);
  const doubt = 'Serial runs also differ in these rows.';
  const all = parts
    .flatMap((part) => {
      const others =
        part.search?.result.failures.filter((each) => !each.finding || each.doubt) ?? [];
      return addRequests(part, [
        ...(part.runner?.findings.keys() ?? []),
        ...others.map((each) => part.runner?.nameCrash(each) ?? each),
      ]);
    })
    .map((each) =>
      each.finding?.subjects[0] !== undefined &&
      each.finding.subjects.every((subject) => unstable.includes(subject))
        ? { ...each, doubt }
        : each,
    )
    .sort((one, other) => Number('doubt' in one) - Number('doubt' in other));
  const identify = ({ finding, message }: Failure): string =>
    finding ? `${finding.kind} ${finding.id}` : message;
  return all.filter((each) => each === all.find((other) => identify(other) === identify(each)));
}

/** A lock within the process may keep some pairs from overlapping, but one thread does so for all. */
function listUnmet({ requests, search }: Part, parts: readonly Part[]): Decision['unmet'] {
  const hasOverlap = parts.some((each) => each.search?.hasOverlap);
  const judgedAsWhole = [
    'no-case-failed',
    'data-was-written',
    ...(hasOverlap ? ['requests-overlapped'] : []),
  ];
  const unmet = search?.unmet.filter(({ id }) => !judgedAsWhole.includes(id)) ?? [];
  return unmet.map((each) => ({ ...each, reason: prefixRequests(requests, each.reason) }));
}

function isUnfinished({ runner, search }: Part): boolean {
  return runner === undefined || search?.isOutOfTime === true;
}

function rate(part: Part, parts: readonly Part[]): Comparison['parts'][number]['result'] {
  const { runner, search } = part;
  if (search?.result.valid === 'invalid') return 'invalid';
  const isComplete = search?.isOutOfTime === false && search.result.failures.length === 0;
  if (!isComplete || runner?.isBroken || listUnmet(part, parts).length > 0) return 'unknown';
  const levels = Array.from(runner?.findings.keys() ?? [], ({ finding }) => finding.level);
  return (
    (['warning', 'accepted', 'note'] as const).find((level) => levels.includes(level)) ?? 'valid'
  );
}

/** Lists the entries of `accept` that matched nothing, although the essential cases of their requests ran. */
function listObsolete(
  parts: readonly Part[],
  { list, pins, faults, preemptions }: Circumstances,
): readonly string[] {
  if (pins.length > 0 || parts.length === 0) return [];
  return (list.accept ?? []).filter((entry) => {
    const isSearched =
      splitRequests(entry).requests?.length === 1 ? faults.length > 0 : preemptions > 0;
    const part = parts.find(({ requests }) => selectEntries([entry], requests).length > 0);
    if (part === undefined) return isSearched;
    const coverage = Object.values(part.search?.result.coverage ?? {});
    const isCovered =
      rate(part, parts) !== 'unknown' && coverage.every(({ covered, total }) => covered === total);
    return isSearched && isCovered && part.runner?.usedEntries.has(entry) === false;
  });
}

/** Such a table may be in another database, or the first request may have created it. */
function describeUnknownTables({ tables, runsAlone }: Application): readonly string[] {
  const known = [everything, ...tables.map(({ name }) => getBareName(name))];
  return [...runsAlone.values()]
    .flatMap(({ sites }) => sites.filter(({ statement }) => statement.protocol !== 'redis'))
    .flatMap(({ statement }) => statement.access.writes)
    .filter((name) => !known.includes(getBareName(name)))
    .map(
      (name) => `${name} is written but not compared, because it was no table after \`prepare\``,
    );
}

function listNotCompared(
  parts: readonly Part[],
  { list, testbed }: Circumstances,
): Comparison['notCompared'] {
  return {
    ignored: list.ignore ?? [],
    generated: [
      ...new Set(parts.flatMap(({ runner }) => runner?.specification.listMaskedColumns() ?? [])),
    ].sort(),
    roles: testbed.roles.flatMap(({ name, database }) =>
      database?.protocol === 'redis' && list.ignore?.includes(name) ? name : [],
    ),
  };
}
