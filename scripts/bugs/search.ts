import type { PlantedBugEntry } from '../../core/protocol/bug.ts';
import { labelInvariant } from '../../core/protocol/display-labels.ts';
import type { Plan, Results } from '../../core/run/run.ts';
import { nemeses } from '../../nemesis/index.ts';
import { getLeadingFinding } from '../../diagnosis/findings.ts';
import { bundledSystems } from '../../systems/index.ts';
import { parseArguments } from '../../plan/options/arguments.ts';
import { runOptions } from '../../plan/options.ts';
import { formatRunCommand } from '../../plan/command-line.ts';
import type { ScheduledFault } from '../../plan/fault-schedule.ts';
import { getBundledSystem } from '../../plan/registry/find-system.ts';
import { getBundledParts } from '../../plan/registry/parts.ts';
import { createPlan } from '../../plan/plan.ts';
import { simulate } from '../../commands/shared/evaluate/simulate.ts';

/** A search for one planted bug: `dtest run` arguments that are tried with successive seeds. */
export interface BugSearch {
  readonly system: string;
  /** The planted bug, or null for a control run on the correct system. */
  readonly bug: string | null;
  readonly words: readonly string[];
  /** Disables internal invariants, so that only externally visible behavior is checked. */
  readonly isBlackBox?: boolean;
}

export interface SearchLimits {
  /** Maximum number of seeds, starting at 1. */
  readonly seeds: number;
  /** CPU-seconds after which no new seed is started. */
  readonly seconds: number;
  /** After the first detection, continue up to this many seeds to estimate the detection rate. */
  readonly sample: number;
}

/** The result of a search. */
export interface SearchResult {
  readonly search: BugSearch;
  readonly seeds: number;
  readonly invalid: number;
  readonly unknown: number;
  /** Runs that the harness could not complete. `breakdown` is the first reason. */
  readonly broken: number;
  readonly breakdown: string | null;
  readonly seconds: number;
  readonly first: Detection | null;
}

export interface Detection {
  readonly seed: number;
  /** CPU-seconds up to and including this seed. */
  readonly seconds: number;
  readonly reason: string;
  /** The name of the checker, or the label of the invariant, that detected the bug. */
  readonly by: string;
  /** The command that reproduces the run. */
  readonly command: string;
}

/**
 * Lists one seed search for each planted bug of each bundled system whose `SYSTEM BUG` name matches
 * the pattern. A bug shared by several systems is searched for in each.
 */
export function listSearches(pattern: RegExp): readonly BugSearch[] {
  return Object.values(bundledSystems).flatMap(({ name: system, bugs = [] }) =>
    bugs
      .filter(({ name }) => pattern.test(`${system} ${name}`))
      .map((bug): BugSearch => ({ system, bug: bug.name, words: bug.reproArgs })),
  );
}

/** Lists black-box searches, without invariants, for the bugs that an invariant detected. */
export function listBlackBoxSearches(searchResults: readonly SearchResult[]): readonly BugSearch[] {
  return searchResults
    .filter(({ first }) => first?.by.startsWith('invariant') === true)
    .map(({ search }) => ({
      ...search,
      words: findBug(search)?.blackBoxReproArgs ?? search.words,
      isBlackBox: true,
    }));
}

/**
 * Lists control searches, which run each distinct set of bug-finding arguments with no bug enabled,
 * to detect false positives. Bugs that add operations are skipped.
 */
export function listControlSearches(searches: readonly BugSearch[]): readonly BugSearch[] {
  const possible = searches.filter((search) => findBug(search)?.operations === undefined);
  const different = new Map(
    possible.flatMap((search) => {
      const { system } = search;
      const both = [search.words, findBug(search)?.blackBoxReproArgs ?? search.words];
      return both.map(
        (words) => [[system, ...words].join(' '), { system, bug: null, words }] as const,
      );
    }),
  );
  return [...different.values()];
}

/**
 * Returns the search for the same bug with the arguments of a default campaign. It keeps only what
 * seeds do not choose: the workload, the mode, and faults outside the system's assumptions.
 */
export function withDefaultArguments(search: BugSearch): BugSearch {
  const { workload, mode, nemesis } = createSearchPlanner(search)(1);
  const outside = nemesis.filter((name) => nemeses[name]?.effects.violatesAssumption !== undefined);
  const pace = mode === 'liveness' ? '--mode liveness --rate 17 --time 60s' : '--time 10s';
  const commandLine = `${workload} --swarm wide --nemesis ${['all', ...outside].join()} ${pace}`;
  return { ...search, words: commandLine.split(' ') };
}

export function findBug({ system, bug }: BugSearch): PlantedBugEntry | null {
  return getBundledSystem(system).bugs?.find(({ name }) => name === bug) ?? null;
}

/**
 * Simulates successive seeds to detect a planted bug, continuing from an earlier result if given,
 * and returns the verdict counts and the first detection. It is deterministic except for the
 * timings and the time limit.
 */
export async function runSearch(
  search: BugSearch,
  { seeds, seconds, sample }: SearchLimits,
  earlier?: SearchResult,
): Promise<SearchResult> {
  const planFor = createSearchPlanner(search);
  const startedMicros = cpuMicros();
  const spent = (): number => (earlier?.seconds ?? 0) + (cpuMicros() - startedMicros) / 1e6;
  let {
    seeds: tried = 0,
    invalid = 0,
    unknown = 0,
    broken = 0,
    breakdown = null,
    first = null,
  } = earlier ?? {};
  while (tried < (first === null ? seeds : sample) && spent() < seconds) {
    const drawn = planFor(++tried);
    const plan: Plan = search.isBlackBox === true ? { ...drawn, invariants: 'off' } : drawn;
    const results = await trySimulate(plan);
    if (typeof results === 'string') {
      broken++;
      breakdown ??= `seed ${String(plan.seed)}: ${results}`;
      continue;
    }
    if (results.valid === 'unknown') unknown++;
    if (results.valid !== 'invalid') continue;
    invalid++;
    first ??= {
      seed: plan.seed,
      seconds: spent(),
      reason: results.reason,
      by: findDetector(results),
      command: formatRunCommand(plan, getBundledSystem(plan.system)),
    };
  }
  return { search, seeds: tried, invalid, unknown, broken, breakdown, seconds: spent(), first };
}

/**
 * Returns the results, or the error if the run could not complete: a bug can leave a cluster
 * unrecoverable.
 */
async function trySimulate(plan: Plan): Promise<Results | string> {
  try {
    return (await simulate(plan)).results;
  } catch (error) {
    return error instanceof Error ? (error.stack ?? error.message) : String(error);
  }
}

const byInvariant = 'invariants: ';

function findDetector(results: Results): string {
  const kind = getLeadingFinding(results);
  if (kind === undefined) return 'none';
  return kind.signature.startsWith(byInvariant)
    ? `invariant: ${labelInvariant(kind.signature.slice(byInvariant.length))}`
    : kind.checker;
}

/** Returns a function that creates the search's plan for a seed. */
export function createSearchPlanner({ system, bug, words }: BugSearch): (seed: number) => Plan {
  const [workload = '', ...flags] = words;
  const planted = bug === null ? [] : ['--bug', bug];
  const subject = ['--system', system, '--world', 'sim', ...planted];
  const options = parseArguments(runOptions, [...flags, ...subject]);
  const parts = getBundledParts(workload, system);
  const { nemesis = '' } = options;
  const faults = nemesis.startsWith('[') ? (JSON.parse(nemesis) as ScheduledFault[]) : undefined;
  return (seed) => createPlan(parts, 'sim', { ...options, schedule: faults && { faults }, seed });
}

/** Returns the CPU time of this thread. */
function cpuMicros(): number {
  const { user, system } = process.threadCpuUsage();
  return user + system;
}
