import type { JsonObject } from '../core/json.ts';
import { worldTraits } from '../core/cluster/world-traits.ts';
import { isAvailableIn } from '../core/faults/mechanisms.ts';
import type { Plan } from '../core/run/run.ts';
import { listFaultableRoles } from '../core/system/roles.ts';
import type { System } from '../core/system/system.ts';
import { type RecordEntry, createUntried, raceDetection } from '../core/verdict/obligations.ts';
import { toClientName } from '../systems/custom/clients/client-call.ts';
import { hasUsersClient, listUnusedOperations } from './registry/further-workloads.ts';
import { type Parts, getNemeses } from './registry/parts.ts';
import { whyFaultUnsupported, whyWorldUnsupported } from './worlds/compatibility.ts';
import { explainMissedRaces } from './program.ts';
import { listUnaimedElections } from './aimed-elections.ts';

/** Lists the default faults, operations and checks that a run does not include, with the reasons. */
export function listUnsupported(
  plan: Plan,
  { system, workload }: Parts,
  facts: JsonObject,
): RecordEntry[] {
  const defaultFaults = plan.nodes === 1 ? ['kill'] : ['partition', 'kill'];
  const faults = defaultFaults.flatMap((fault) => {
    const unsupportedReason = whyFaultUnsupported(system, fault, plan.world);
    if (unsupportedReason !== null) return createUntried(fault, unsupportedReason);
    // Runs without any fault, or without a restart, already say so.
    const isOmitted =
      plan.nemesis.length > 0 && !plan.nemesis.some((name) => name.startsWith(fault));
    return fault === 'partition' && isOmitted
      ? createUntried(fault, 'not among the faults that ran')
      : [];
  });
  faults.push(...listUnaimedElections(plan, system));
  faults.push(...describeMissedPowerLoss(plan, system));
  if (
    worldTraits[plan.world].runsCommands &&
    plan.nemesis.length > 0 &&
    system.launch.isUserProgram &&
    whyWorldUnsupported(system, 'sim') === null
  )
    faults.push(
      createUntried(
        'I/O errors and crashes in the middle of a write',
        '--world sim has them, and repeats a run from its seed',
      ),
    );
  const { networkFallback, networkRemedy, sharedMounts, sparedFiles } = facts;
  if (Array.isArray(sparedFiles)) faults.push(describeSparedFiles(sparedFiles.map(String)));
  if (typeof networkFallback === 'string' && plan.faults.some(({ kind }) => kind === 'partition')) {
    const remedy = typeof networkRemedy === 'string' ? `; ${networkRemedy}` : '';
    faults.push(
      createUntried(
        'faults on UDP and on advertised addresses',
        `links go through proxies, because ${networkFallback}${remedy}`,
      ),
    );
  }
  if (Array.isArray(sharedMounts)) {
    faults.push(
      createUntried(
        `disk faults on ${sharedMounts.map(String).join(', ')}`,
        'they miss mounts that services share; give each node its own volume for its data',
      ),
    );
  }
  // `rw` is the default workload only for a client that cannot run `register`.
  const lacksCas = workload.name === 'rw' && !system.driver.operations.includes('cas');
  const missedRaces = explainMissedRaces(plan, system, facts);
  return [
    ...faults,
    ...(lacksCas ? [createUntried('cas', 'the client has no such operation')] : []),
    ...listUnsentOperations(plan, { system, workload }),
    ...(missedRaces === undefined ? [] : [createUntried(raceDetection.name, missedRaces)]),
  ];
}

/** A bundled system has far more operations than any run uses, but a user wrote each one to have it tested. */
function listUnsentOperations(plan: Plan, { system, workload }: Parts): RecordEntry[] {
  if (!hasUsersClient(plan, system)) return [];
  return listUnusedOperations(system, [workload]).map((op) =>
    createUntried(toClientName(op), `not part of the workload ${workload.name}`, 'operation'),
  );
}

const maxNamedFiles = 3;

/** Says which files of a simulated program a power loss did not affect. */
export function describeSparedFiles(paths: readonly string[]): RecordEntry {
  const more = paths.length > maxNamedFiles ? ' and others' : '';
  return createUntried(
    `power loss in ${paths.slice(0, maxNamedFiles).join(', ')}${more}`,
    'it reaches only dataDir and the working directory',
  );
}

/** A kill leaves the page cache intact, so a run with kills can be mistaken for a test of fsync. */
function describeMissedPowerLoss(plan: Plan, system: System): RecordEntry[] {
  const kinds = new Set(plan.nemesis.map((name) => name.split(':')[0]));
  const isStateless = listFaultableRoles(plan).every(({ kind }) => kind === 'replicas');
  if (!kinds.has('kill') || kinds.has('power') || isStateless) return [];
  const { power } = getNemeses(system);
  const isAvailable = power !== undefined && isAvailableIn(plan.world, power);
  const remedy = `--nemesis power${isAvailable ? '' : ' in --world local or docker'}`;
  return [
    createUntried('power loss', `a kill keeps unsynced writes; ${remedy} finds a missing fsync`),
  ];
}
