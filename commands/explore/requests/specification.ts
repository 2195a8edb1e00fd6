// Judges what requests left behind by what their serial runs leave, as in Line-Up (Burckhardt et al. 2010).
// cspell:ignore Burckhardt
import { subtract } from '../../../core/collections/arrays.ts';
import type { RequestFinding } from '../../../core/run/exploration.ts';
import { type Difference, listDifferences } from './accept.ts';
import {
  type Change,
  type Effect,
  type Masks,
  flatten,
  listEffects,
  listFields,
  listReferences,
} from './effects.ts';
import { Noise, type Sample, generated } from '../../../checkers/noise.ts';
import { type Response, formatStatus, isDeclined } from './response.ts';
import { selectLoaded } from './side-effects.ts';

/** Everything that a user can observe of a run. */
export interface Outcome {
  /** For a serial run, in its order. */
  readonly responses: readonly Response[];
  readonly changes: readonly Change[];
  /** When it was observed, in Unix time. */
  readonly atMs: number;
}

/** How an outcome differs from the serial runs. */
export interface Deviation extends Pick<RequestFinding, 'kind' | 'subjects' | 'rows'> {
  readonly differences: readonly Difference[];
  /** Why it does not prove a bug, and what to do. */
  readonly doubt?: string;
}

/** How the effects of an outcome differ from those of one serial run. */
interface Mismatch extends Readonly<Record<'extra' | 'missing' | 'expected', readonly Effect[]>> {
  readonly serial: Outcome;
}

/** An order whose runs differ in more than noise. */
export interface Disagreement {
  readonly order: readonly string[];
  readonly subjects: readonly string[];
  readonly statuses: readonly string[];
}

const maxShownRows = 6;
const nothing: Outcome = { responses: [], changes: [], atMs: 0 };

const getOrder = ({ responses }: Outcome): readonly string[] =>
  responses.map(({ request }) => request);
const getIdentity = ({ identity }: Effect): string => identity;
const getDistance = ({ extra, missing }: Mismatch): number => extra.length + missing.length;
const listServed = ({ responses }: Outcome): readonly string[] =>
  responses.flatMap(({ request, isRefused }) => (isRefused ? [] : request)).sort();
const contains = (all: readonly string[], some: readonly string[]): boolean =>
  subtract(some, all, String).length === 0;

export class Specification {
  readonly noise: Noise;
  readonly #runs: readonly Outcome[];
  readonly #repetitions: readonly (readonly Outcome[])[];
  readonly #ignored: readonly string[];
  readonly #caches: ReadonlySet<string>;

  /** `caches` has the names of the keys that need not be present. */
  constructor(
    serialRuns: readonly Outcome[],
    ignored: readonly string[],
    caches: ReadonlySet<string> = new Set(),
    noise?: Noise,
  ) {
    const identify = ({ responses }: Outcome): string =>
      responses.map(({ request, node }) => `${request} ${node}`).join();
    this.#repetitions = [...Map.groupBy(serialRuns, identify).values()];
    this.#runs = [...this.#repetitions.map(([first = nothing]) => first), nothing];
    this.#ignored = ignored;
    this.#caches = caches;
    this.noise =
      noise ??
      Noise.learn(this.#repetitions, (run, known) => listSamples(run, this.#getMasks(run, known)));
  }

  /** Returns a specification that compares no part of a value that varies. */
  coarsen(): Specification {
    return new Specification(
      this.#repetitions.flat(),
      this.#ignored,
      this.#caches,
      this.noise.coarsen(),
    );
  }

  /** Lists the columns of which only the presence of a value is compared. */
  listMaskedColumns(): readonly string[] {
    return this.#runs.flatMap((run) =>
      run.changes.flatMap((change) =>
        listFields(change, this.#getMasks(run))
          .filter(({ value }) => value === generated)
          .map(({ path }) => `${change.table.name}.${path}`),
      ),
    );
  }

  findDisagreement(): Disagreement | undefined {
    for (const [first = nothing, ...others] of this.#repetitions) {
      const subjects = [
        ...new Set(others.flatMap((other) => listSubjects(this.#compare(other, first)))),
      ];
      const statuses = [...new Set([first, ...others].map(formatStatuses))];
      if (subjects.length > 0 || statuses.length > 1)
        return { order: getOrder(first), subjects, statuses };
    }
    return undefined;
  }

  /** A redirect that no serial run has may report a refusal, so a violation must hold in both readings. */
  judgeRace(outcome: Outcome): Deviation | undefined {
    const deviation = this.#judgeRace(outcome);
    const redirects = outcome.responses.filter(
      (each) =>
        each.location !== undefined &&
        !each.isRefused &&
        each.isDeclared !== true &&
        this.#isNew(each),
    );
    const [redirect] = redirects;
    if (deviation?.kind !== 'race' || redirect === undefined) return deviation;
    const responses = outcome.responses.map((each) =>
      redirects.includes(each) ? { ...each, isRefused: true } : each,
    );
    const ifRefused = this.#judgeRace({ ...outcome, responses });
    if (ifRefused?.kind === 'race' && ifRefused.doubt === undefined) return deviation;
    return {
      ...deviation,
      doubt: `No serial run answers ${redirect.request} with ${formatStatus(redirect)}, so dtest cannot tell whether that is a refusal. Let the request return \`ok\` with its response.`,
    };
  }

  /** Whether no serial run has this status and redirect for the request. */
  #isNew(own: Response): boolean {
    return !this.#runs.some(({ responses }) =>
      responses.some(
        (each) => each.request === own.request && formatStatus(each) === formatStatus(own),
      ),
    );
  }

  /** As in a database, a request that was refused may be left out of the order. */
  #judgeRace(outcome: Outcome): Deviation | undefined {
    const candidates = this.#select(listServed(outcome), getOrder(outcome));
    const alike = candidates.filter((serial) => this.#hasSameWinners(outcome, serial));
    if (alike.length > 0 && getDistance(this.#findNearest(outcome, alike)) === 0)
      return this.#judgeResponses(outcome, alike);
    const nearest = this.#findNearest(outcome, candidates);
    if (alike.length === 0 || getDistance(nearest) === 0) return describeWinners(outcome, nearest);
    const doubt = this.#doubtRefusal(outcome, this.#findNearest(outcome, alike));
    return { kind: 'race', ...describe(nearest), ...(doubt !== undefined && { doubt }) };
  }

  /** Whether the same requests succeeded in two runs, and left the same data. */
  isSameOutcome(one: Outcome, other: Outcome): boolean {
    return this.#hasSameWinners(one, other) && this.#findDifference(one, [other]) === undefined;
  }

  /** `retried` is the outcome after a request that failed was sent again without faults. */
  judgeFault(outcome: Outcome, retried: Outcome | undefined): Deviation | undefined {
    const order = getOrder(outcome);
    const once = this.#select(order, order);
    const difference = this.#findDifference(retried ?? outcome, once);
    if (difference === undefined) return undefined;
    if (retried === undefined) return { kind: 'success', ...difference };
    if (retried.responses[0]?.isRefused && !this.#findDifference(retried, [nothing]))
      return undefined;
    const twice = this.#select([...order, ...order], [...order, ...order]);
    const isRepeated =
      !this.#findDifference(outcome, once) && !this.#findDifference(retried, twice);
    return { kind: isRepeated ? 'repeated' : 'retry', ...difference };
  }

  #select(required: readonly string[], allowed: readonly string[]): readonly Outcome[] {
    return this.#runs.filter(
      (run) => contains(getOrder(run), required) && contains(allowed, getOrder(run)),
    );
  }

  /** A form that is declined redirects too, but to another page than when it runs alone. */
  #hasSameWinners(outcome: Outcome, serial: Outcome): boolean {
    const listWinners = ({ responses }: Outcome): readonly string[] =>
      responses.flatMap(({ request, location, isRefused, isDeclared }) => {
        const alone = this.#select([request], [request])[0]?.responses[0];
        return !isRefused && (isDeclared === true || location === alone?.location) ? request : [];
      });
    return (
      listServed(outcome).join() === listServed(serial).join() &&
      contains(listWinners(serial), listWinners(outcome))
    );
  }

  #judgeResponses(outcome: Outcome, candidates: readonly Outcome[]): Deviation | undefined {
    const identify = (run: Outcome): string =>
      listResponseFields(run, this.#getMasks(run))
        .map(({ id, value }) => `${id} ${value}`)
        .sort()
        .join();
    if (candidates.some((each) => identify(each) === identify(outcome))) return undefined;
    const statuses = outcome.responses
      .map(({ status }) => status)
      .sort()
      .join(' and ');
    return {
      kind: 'response',
      subjects: [statuses],
      differences: [{ name: statuses, details: [] }],
    };
  }

  /** A refused request may write by design, as to an audit log or a meter. That explains no change that is lost. */
  #doubtRefusal({ responses }: Outcome, { extra, missing }: Mismatch): string | undefined {
    const refusal = responses.find((each) => isDeclined(each) && this.#isNew(each));
    const isOverwritten = ({ subject }: Effect): boolean =>
      extra.some((each) => each.subject === subject);
    if (refusal === undefined || !missing.every(isOverwritten)) return undefined;
    return `No serial run refuses ${refusal.request} with ${formatStatus(refusal)}, so dtest cannot tell whether a refused request should leave these changes. If it should, accept or ignore them.`;
  }

  /** Returns the difference from the nearest candidate, or undefined if one is equal. */
  #findDifference(
    outcome: Outcome,
    candidates: readonly Outcome[],
  ): Omit<Deviation, 'kind'> | undefined {
    const nearest = this.#findNearest(outcome, candidates);
    return getDistance(nearest) === 0 ? undefined : describe(nearest);
  }

  #findNearest(outcome: Outcome, candidates: readonly Outcome[]): Mismatch {
    const all = candidates
      .map((each) => this.#compare(outcome, each))
      .sort((one, other) => getDistance(one) - getDistance(other));
    if (all[0] === undefined)
      throw new Error(`expected a serial run of ${getOrder(outcome).join()}, got none`);
    const equal = all.filter((each) => getDistance(each) === 0).map(({ serial }) => serial);
    return this.#findStaleKey(outcome, equal) ?? all[0];
  }

  /** A cache may lack any key. One that it has must agree with a serial run that has loaded it from the same data. */
  #findStaleKey(outcome: Outcome, equal: readonly Outcome[]): Mismatch | undefined {
    for (const entry of [outcome, ...equal].flatMap(({ changes }) => changes)) {
      if (!this.#caches.has(entry.table.name)) continue;
      const mismatches = equal.flatMap((serial) => {
        const [own, other] = selectLoaded(entry, [outcome.changes, serial.changes]) ?? [];
        return own && other
          ? this.#subtract(
              { ...outcome, changes: [own] },
              { ...serial, changes: [other] },
              listEffects,
            )
          : [];
      });
      if (mismatches.length > 0 && mismatches.every((each) => getDistance(each) > 0))
        return mismatches[0];
    }
    return undefined;
  }

  /** Rows that differ also have different references, so those count only if the rows are equal. */
  #compare(outcome: Outcome, serial: Outcome): Mismatch {
    const compare = (list: typeof listEffects): Mismatch =>
      this.#subtract(outcome, serial, (changes, masks) =>
        list(
          changes.filter(({ table }) => !this.#caches.has(table.name)),
          masks,
        ),
      );
    const rows = compare(listEffects);
    const references = getDistance(rows) === 0 ? compare(listReferences) : rows;
    return getDistance(references) === 0 ? rows : references;
  }

  #subtract(outcome: Outcome, serial: Outcome, list: typeof listEffects): Mismatch {
    const expected = list(serial.changes, this.#getMasks(serial));
    const seen = list(outcome.changes, this.#getMasks(outcome));
    return {
      serial,
      expected,
      extra: subtract(seen, expected, getIdentity),
      missing: subtract(expected, seen, getIdentity),
    };
  }

  #getMasks({ atMs }: Outcome, noise = this.noise): Masks {
    return { ignored: this.#ignored, noise, nowMs: atMs };
  }
}

function listSubjects({ extra, missing }: Mismatch): readonly string[] {
  return [...new Set([...extra, ...missing].map(({ subject }) => subject))].sort();
}

function describe(mismatch: Mismatch): Required<Omit<Deviation, 'kind' | 'doubt'>> {
  const { serial, extra, missing, expected } = mismatch;
  return {
    subjects: listSubjects(mismatch),
    differences: listDifferences(extra, missing),
    rows: {
      order: getOrder(serial),
      extra: formatEffects(extra, missing),
      missing: formatEffects(missing, extra),
      common: formatEffects(subtract(expected, missing, getIdentity), []),
    },
  };
}

/** Describes a race in which other requests succeeded than in the nearest serial run. */
function describeWinners(outcome: Outcome, nearest: Mismatch): Deviation {
  const { subjects, differences, rows } = describe(nearest);
  const served = listServed(outcome);
  const name = `${['neither', `only ${served.join()}`][served.length] ?? 'both'} succeeded`;
  const format = ({ responses }: Outcome): string =>
    `responses: ${responses.map((each) => `${each.request} ${formatStatus(each)}`).join(', ')}`;
  return {
    kind: 'race',
    subjects,
    differences: [{ name, details: [] }, ...differences],
    rows: {
      ...rows,
      extra: [format(outcome), ...rows.extra],
      missing: [format(nearest.serial), ...rows.missing],
    },
  };
}

/** A deleted row was prepared, so even its generated values are the same in every run. */
function listSamples(run: Outcome, masks: Masks): readonly Sample[] {
  const list = (isDeleted: boolean) =>
    run.changes
      .filter(({ after }) => (after === undefined) === isDeleted)
      .flatMap((change) => listFields(change, masks));
  const others = [...list(true), ...listResponseFields(run, masks)];
  return [...list(false), ...others.map(({ id, value }) => ({ id, value }))];
}

function listResponseFields({ responses }: Outcome, masks: Masks) {
  return responses.flatMap(({ request, status, body }) =>
    flatten(`[${request}] ${status}`, { path: [], source: '' }, body, masks),
  );
}

function formatStatuses({ responses }: Outcome): string {
  return responses.map(({ status }) => status).join(' and ');
}

/** A wide row is cut off, so it starts with the fields in which it differs from the other side. */
function formatEffects(effects: readonly Effect[], others: readonly Effect[]): readonly string[] {
  const lines = effects.slice(0, maxShownRows).map(({ title, fields }) => {
    const counterparts = others.filter((each) => each.title === title);
    const rank = (field: string): number =>
      counterparts.filter((each) => each.fields.includes(field)).length;
    return `${title}: ${fields.toSorted((one, other) => rank(one) - rank(other)).join(' ')}`;
  });
  return effects.length > maxShownRows
    ? [...lines, `and ${effects.length - maxShownRows} more`]
    : lines;
}
