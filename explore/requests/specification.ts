// Judges what requests left behind by what their serial runs leave, as in Line-Up (Burckhardt et al. 2010).
// cspell:ignore Burckhardt
import { subtract } from '../../core/arrays.ts';
import type { RequestFinding } from '../../reports/exploration/exploration.ts';
import type { RowChange } from '../snapshot/sql.ts';
import {
  type Effect,
  type Masks,
  flatten,
  generated,
  listEffects,
  listFields,
  listReferences,
} from './effects.ts';

export interface Response {
  readonly request: string;
  readonly isRefused: boolean;
  /** An HTTP status, or a word. */
  readonly status: string;
  readonly body: unknown;
}

export interface Outcome {
  /** For a serial run, in its order. */
  readonly responses: readonly Response[];
  readonly changes: readonly RowChange[];
}

/** How an outcome differs from the serial runs. */
export type Deviation = Pick<RequestFinding, 'kind' | 'subjects' | 'rows'>;

/** An order whose runs differ in more than noise. */
export interface Disagreement {
  readonly order: readonly string[];
  readonly subjects: readonly string[];
  readonly statuses: readonly string[];
}

const maxShownRows = 6;
const nothing: Outcome = { responses: [], changes: [] };

const getOrder = ({ responses }: Outcome): readonly string[] =>
  responses.map(({ request }) => request);
const getIdentity = ({ identity }: Effect): string => identity;

export class Specification {
  readonly #runs: readonly Outcome[];
  readonly #repetitions: readonly (readonly Outcome[])[];
  readonly #masks: Masks;

  constructor(serialRuns: readonly Outcome[], ignored: readonly string[]) {
    this.#repetitions = [...Map.groupBy(serialRuns, (run) => getOrder(run).join()).values()];
    this.#runs = [...this.#repetitions.map(([first = nothing]) => first), nothing];
    this.#masks = {
      ignored,
      noise: new Set(this.#repetitions.flatMap((runs) => findNoise(runs, ignored))),
    };
  }

  /** Lists the columns of which only the presence of a value is compared. */
  listMaskedColumns(): readonly string[] {
    return this.#runs
      .flatMap(({ changes }) => changes)
      .flatMap((change) =>
        listFields(change, this.#masks)
          .filter(({ value }) => value === generated)
          .map(({ path }) => `${change.table.name}.${path}`),
      );
  }

  findDisagreement(): Disagreement | undefined {
    for (const [first = nothing, ...others] of this.#repetitions) {
      const subjects = [
        ...new Set(others.flatMap((other) => this.#compare(other, first).subjects)),
      ];
      const statuses = [...new Set([first, ...others].map(formatStatuses))];
      if (subjects.length > 0 || statuses.length > 1)
        return { order: getOrder(first), subjects, statuses };
    }
    return undefined;
  }

  /** As in a database, a request that was refused may be left out of the order. */
  judgeRace(outcome: Outcome): Deviation | undefined {
    const served = outcome.responses.flatMap(({ request, isRefused }) =>
      isRefused ? [] : request,
    );
    const candidates = this.#select(served, getOrder(outcome));
    const difference = this.#findDifference(outcome, candidates);
    if (difference !== undefined) return { kind: 'race', ...difference };
    const identify = (run: Outcome): string =>
      listResponseFields(run, this.#masks)
        .map(({ id, value }) => `${id} ${value}`)
        .sort()
        .join();
    if (candidates.some((each) => identify(each) === identify(outcome))) return undefined;
    return {
      kind: 'response',
      subjects: [
        outcome.responses
          .map(({ status }) => status)
          .sort()
          .join(' and '),
      ],
    };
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
    const contains = (all: readonly string[], some: readonly string[]): boolean =>
      subtract(some, all, String).length === 0;
    return this.#runs.filter(
      (run) => contains(getOrder(run), required) && contains(allowed, getOrder(run)),
    );
  }

  /** Returns the difference from the nearest candidate, or undefined if one is equal. */
  #findDifference(
    outcome: Outcome,
    candidates: readonly Outcome[],
  ): Omit<Deviation, 'kind'> | undefined {
    const [nearest] = candidates
      .map((each) => this.#compare(outcome, each))
      .sort((one, other) => one.distance - other.distance);
    if (nearest === undefined)
      throw new Error(`expected a serial run of ${getOrder(outcome).join()}, got none`);
    return nearest.distance === 0 ? undefined : { subjects: nearest.subjects, rows: nearest.rows };
  }

  /** Rows that differ also have different references, so those count only if the rows are equal. */
  #compare(
    outcome: Outcome,
    serial: Outcome,
    list = listEffects,
  ): Required<Omit<Deviation, 'kind'>> & { readonly distance: number } {
    const seen = list(outcome.changes, this.#masks);
    const expected = list(serial.changes, this.#masks);
    const extra = subtract(seen, expected, getIdentity);
    const missing = subtract(expected, seen, getIdentity);
    const distance = extra.length + missing.length;
    if (distance === 0 && list === listEffects)
      return this.#compare(outcome, serial, listReferences);
    return {
      distance,
      subjects: [...new Set([...extra, ...missing].map(({ subject }) => subject))].sort(),
      rows: {
        order: getOrder(serial),
        extra: formatEffects(extra, missing),
        missing: formatEffects(missing, extra),
        common: formatEffects(subtract(expected, missing, getIdentity), []),
      },
    };
  }
}

/** A field is noise if its values differ between runs of the same order. */
function findNoise(runs: readonly Outcome[], ignored: readonly string[]): readonly string[] {
  const masks = { ignored, noise: new Set<string>() };
  const [first = [], ...others] = runs.map((run) => [
    ...run.changes.flatMap((change) => listFields(change, masks)),
    ...listResponseFields(run, masks),
  ]);
  return others.flatMap((other) => subtract(other, first, JSON.stringify)).map(({ id }) => id);
}

function listResponseFields({ responses }: Outcome, masks: Masks) {
  return responses.flatMap(({ request, status, body }) =>
    flatten(`[${request}] ${status}`, [], body, masks),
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
