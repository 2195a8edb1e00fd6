// Explores a list of requests in parts: the races of each conflicting pair, then the faults of each request.
import { UsageError, messageOf } from '../../../core/failure.ts';
import { type Statement, everything, isConflicting } from '../../../core/system/statement.ts';
import { type Case, formatPin, prefixRequests } from '../cases.ts';
import { generalize } from '../conflicts.ts';
import type { FaultKind } from '../faults.ts';
import type { RequestList } from '../scenario.ts';
import { isOwnRequest } from '../scheduled-request.ts';
import { Search, type SearchOptions, type SearchResult, createOvertime } from '../search.ts';
import { getBareName } from '../snapshot/dialect.ts';
import { Application, type ApplicationOptions, SerialRunError } from './application.ts';
import { SerialBehavior } from './serial-behavior.ts';
import { ComparingRunner } from './comparing-runner.ts';
import { type Part, summarizeParts } from './summarize.ts';
import { assertAmong } from './validate.ts';

export interface ListOptions extends SearchOptions, ApplicationOptions {
  /** For requests that are not atomic. Their rows can only cause doubts, which do not justify restarts. */
  readonly basicFaults: readonly FaultKind[];
}

export async function exploreList(
  list: RequestList,
  options: ListOptions,
): Promise<Pick<SearchResult, 'result' | 'error'>> {
  const { pins, signal, testbed } = options;
  const startMs = performance.now();
  const pinned = groupPins(pins, list);
  const names =
    pins.length > 0
      ? [...new Set(pinned.flatMap(({ requests }) => requests))]
      : Object.keys(list.requests);
  const application = new Application(list, options);
  const behavior = new SerialBehavior(application, list, options);
  let parts: readonly Part[] = [];
  let error: unknown;
  try {
    await behavior.learn(names, await application.prepare());
    if (application.unrestored.size === 0)
      parts = pins.length > 0 ? pinned : planParts(behavior, options);
    await searchParts(parts, behavior, list, options);
    await application.verifyRestore();
  } catch (cause) {
    testbed.needsReset = true;
    if (signal?.aborted !== true) error = cause;
  }
  const { scenarioWatch } = testbed;
  const problems = [...(await scenarioWatch.takeExits()), await scenarioWatch.takeLogs()].flatMap(
    ({ problem }) => problem ?? [],
  );
  await application[Symbol.asyncDispose]().catch((cause: unknown) => (error ??= cause));
  const failedRun = error instanceof SerialRunError ? error : undefined;
  const harnessError = error === failedRun ? undefined : messageOf(error);
  const elapsedMs = performance.now() - startMs;
  const result = summarizeParts(parts, {
    ...options,
    list,
    application,
    behavior,
    failedRun,
    problems,
    harnessError,
    elapsedMs,
  });
  return harnessError === undefined ? { result } : { result, error };
}

async function searchParts(
  parts: readonly Part[],
  behavior: SerialBehavior,
  list: RequestList,
  options: ListOptions,
): Promise<void> {
  const endMs = performance.now() + (options.timeMs ?? Infinity);
  const overtime = createOvertime();
  for (const [at, part] of parts.entries()) {
    if (performance.now() >= endMs) return;
    const { requests, pins } = part;
    const onProgress = (message: string): void =>
      options.onProgress(
        `part ${at + 1} of ${parts.length} · ${prefixRequests(requests, message)}`,
      );
    onProgress('running serially');
    const runner = new ComparingRunner(behavior, list, requests, { ...options, onProgress });
    part.runner = runner;
    await runner.runSerially();
    if (requests.length > 1 && runner.specification.noise.hasConstants())
      await runner.runSerially();
    if (runner.isBroken) continue;
    const faults = list.atomic?.includes(requests.join()) ? options.faults : options.basicFaults;
    const pair = requests[0] === requests[1] ? 'same' : 'different';
    const share = 1 / (parts.length - (options.timeMs === undefined ? 0 : at));
    part.search = await new Search(
      {
        ...options,
        endMs,
        share,
        overtime,
        isIgnored: (statement) => behavior.application.isIgnored(statement),
        ...(requests.length > 1
          ? { faults: [], pair, reveal: revealAccess(behavior, requests) }
          : { faults }),
        pins,
        onProgress,
      },
      runner,
    ).run();
    if ('error' in part.search) throw part.search.error;
  }
}

/** Two requests that write nothing alone cannot affect each other. */
function planParts(behavior: SerialBehavior, { faults }: ListOptions): readonly Part[] {
  const requests = Array.from(behavior.application.runsAlone, ([name, run]) => {
    const sent = run.sites.filter(
      ({ statement, moment }) => moment === 'before' && !isOwnRequest(statement),
    );
    const reveal = revealAccess(behavior, [name]);
    const statements = sent.map(({ statement }) => generalize(reveal(statement)));
    return { name, statements, writes: behavior.writers.has(name) };
  });
  const writers = requests.filter(({ writes }) => writes).map(({ name }) => name);
  const pairs = requests.flatMap((one, at) =>
    requests
      .slice(at + 1)
      .filter((other) => one.writes || other.writes)
      .filter((other) =>
        one.statements.some((own) => other.statements.some((each) => isConflicting(own, each))),
      )
      .map((other) => [one.name, other.name]),
  );
  const faulted = faults.length === 0 ? [] : writers.map((name) => [name]);
  return [...writers.map((name) => [name, name]), ...pairs, ...faulted].map((names) => ({
    requests: names,
    pins: [],
  }));
}

/** SQL text shows neither what triggers and cascades write, nor what a view reads. */
function revealAccess(
  { serialRuns, application: { tables, runsAlone } }: SerialBehavior,
  names: readonly string[],
): (statement: Statement) => Statement {
  const known = new Set(tables.map(({ name }) => getBareName(name)));
  const resolve = (name: string): string =>
    known.has(getBareName(name)) ? getBareName(name) : everything;
  const hidden = names.flatMap((name) => {
    const changes =
      serialRuns.find(({ responses }) => responses[0]?.request === name)?.changes ?? [];
    const named = runsAlone.get(name)?.sites.flatMap(({ statement }) => statement.access.writes);
    const changed = new Set(
      changes.flatMap(({ table, kind }) => (kind ? [] : getBareName(table.name))),
    );
    return [...changed.difference(new Set(named?.map(getBareName)))];
  });
  return (statement) => {
    const { protocol, access } = statement;
    if (protocol === 'http' || protocol === 'redis') return statement;
    const writes = access.writes.flatMap((name) => [getBareName(name), ...hidden]);
    return { ...statement, access: { ...access, reads: access.reads.map(resolve), writes } };
  };
}

function groupPins(all: readonly Case[], list: RequestList): readonly Part[] {
  return Array.from(Map.groupBy(all, ({ requests }) => requests?.join()).values(), (pins) => {
    const { requests = [] } = pins[0] ?? {};
    if (requests.length === 0 || requests.length > 2) {
      throw new UsageError(
        `expected a pin that starts with its requests, such as "[order] reset after web>db COMMIT", got "${formatPin(...pins)}"`,
      );
    }
    assertAmong(requests, Object.keys(list.requests), 'requests in a pin');
    return { requests, pins };
  });
}
