import type { Plan } from '../../core/run/run.ts';
import { type SettingSpec, defaultOf } from '../../core/options/settings.ts';
import { releaseTargets } from '../schedule/schedule.ts';
import {
  type Clue,
  beginningPass,
  createTruncationPass,
  createEvidenceOnlyPass,
  thinningPass,
} from './big-cuts.ts';
import { environmentPass } from './environment-pass.ts';
import { ddmin } from './ddmin.ts';
import { getPlannedOperations, withFaults, withOperations } from './plan-parts.ts';
import type { Pass, Search } from './search.ts';
import { durationsPass, gapsPass } from './time-passes.ts';

export interface PassesOptions {
  /** The system's settings, which a pass resets to their defaults. */
  readonly settings: readonly SettingSpec[];
  /** The conditions of an environment without background faults. */
  readonly calm: NonNullable<Plan['conditions']>;
  readonly clue?: Clue;
}

/**
 * Lists the passes that shrink a plan with explicit operations and faults, those that remove the
 * most first.
 */
export function listPlanPasses({ settings, calm, clue }: PassesOptions): readonly Pass<Plan>[] {
  return [
    ...(clue === undefined ? [] : [createTruncationPass(clue)]),
    beginningPass,
    { name: 'end time', run: endEarlier },
    faultsPass,
    ...(clue === undefined ? [] : [createEvidenceOnlyPass(clue)]),
    { name: 'earlier operations', run: keepLastOperations },
    thinningPass,
    groupPass('clients', 'worker'),
    groupPass('keys', 'key'),
    environmentPass(calm),
    listPass('operations', getPlannedOperations, withOperations),
    { name: 'nodes', run: fewerNodes },
    { name: 'clients', run: renumberWorkers },
    { name: 'settings', run: (search) => plainSettings(search, settings) },
    gapsPass,
    durationsPass,
  ];
}

export const faultsPass = listPass('faults', ({ faults }) => faults, withFaults);

/** Creates a pass that removes items from one list of the plan. */
function listPass<Item>(
  name: string,
  itemsIn: (plan: Plan) => readonly Item[],
  withItems: (plan: Plan, items: readonly Item[]) => Plan,
): Pass<Plan> {
  const run = async (search: Search<Plan>): Promise<void> => {
    const isEnough = (left: readonly Item[]) => search.attempt(withItems(search.best(), left));
    await ddmin(itemsIn(search.best()), isEnough, search.maxChunks);
  };
  return { name, run };
}

/** Bisects the operations to find approximately the shortest failing prefix. */
async function endEarlier(search: Search<Plan>): Promise<void> {
  const operations = getPlannedOperations(search.best()).toSorted((a, b) => a.atNs - b.atNs);
  let low = 0;
  for (let high = operations.length; low < high;) {
    const middle = Math.floor((low + high) / 2);
    const prefix = withOperations(search.best(), operations.slice(0, middle));
    if (await search.attempt(prefix)) high = middle;
    else low = middle + 1;
  }
}

/**
 * Most failures need little more than the operations just before them. If they also need a rare
 * timing, bisection loses it, whereas a cut this large is worth many seeds.
 */
async function keepLastOperations(search: Search<Plan>): Promise<void> {
  const operations = getPlannedOperations(search.best()).toSorted((a, b) => a.atNs - b.atNs);
  const last = operations.at(-1);
  const onKey = operations.filter(({ key }) => key === last?.key);
  for (let count = 2; 2 * count < operations.length; count *= 4) {
    for (const from of [onKey, operations]) {
      const few = from.slice(-count);
      if (await search.attempt(withOperations(search.best(), few))) return;
    }
  }
}

/** Creates a pass that removes all operations of a worker, or on a key, at once. */
function groupPass(name: string, field: 'worker' | 'key'): Pass<Plan> {
  const listGroups = (plan: Plan) => [
    ...new Set(getPlannedOperations(plan).map((op) => op[field])),
  ];
  return listPass(name, listGroups, (plan, groups) => {
    const kept = getPlannedOperations(plan).filter((op) => groups.includes(op[field]));
    return withOperations(plan, kept);
  });
}

/** Removes clients that have no operation, since every client takes part in the final reads. */
async function renumberWorkers(search: Search<Plan>): Promise<void> {
  const plan = search.best();
  const workers = new Set(getPlannedOperations(plan).map(({ worker }) => worker));
  const used = [...workers].sort((a, b) => a - b);
  const most = Math.max(1, used.length);
  const renumbered = getPlannedOperations(plan).map((each) => ({
    ...each,
    worker: used.indexOf(each.worker),
  }));
  if (most < plan.concurrency) {
    const fewer = { ...plan, concurrency: most, echoClients: undefined, operations: renumbered };
    if (await search.attempt(fewer)) return;
  }
  const last = Math.max(0, ...used) + 1;
  if (last < plan.concurrency)
    await search.attempt({ ...plan, concurrency: last, echoClients: undefined });
}

/** Fewer than three nodes cannot tolerate a fault. */
const minNodesWithFaults = 3;

async function fewerNodes(search: Search<Plan>): Promise<void> {
  const { nodes, faults } = search.best();
  for (let fewer = faults.length > 0 ? minNodesWithFaults : 1; fewer < nodes; fewer++) {
    if (await search.attempt(withNodes(search.best(), fewer))) return;
  }
}

/** Faults choose new targets, since the recorded ones may be gone or may now be a majority. */
function withNodes(plan: Plan, nodes: number): Plan {
  return { ...plan, nodes, faults: plan.faults.map(releaseTargets) };
}

async function plainSettings(search: Search<Plan>, specs: readonly SettingSpec[]): Promise<void> {
  for (const spec of specs) {
    const { settings } = search.best();
    const defaultValue = defaultOf(spec, settings);
    if (settings[spec.name] === defaultValue) continue;
    await search.attempt({
      ...search.best(),
      settings: { ...settings, [spec.name]: defaultValue },
    });
  }
}
