import { findMax, findMin } from '../../core/collections/arrays.ts';
import { messageOf } from '../../core/message-of.ts';
import { describeDamage } from '../../core/simulation/file-damage.ts';
import { formatInstant } from '../../core/time/format-instant.ts';
import {
  listFaultSteps,
  listLeaderSteps,
  listReportSteps,
  listTracedRestartSteps,
  listWriterSteps,
} from './cluster-steps.ts';
import {
  type Leadership,
  type Candidate,
  type ExplainedStep,
  type Explanation,
  maxSteps,
  weights,
} from './explanation.ts';
import { listCrashSteps, listLogSteps } from './log-steps.ts';
import { createLead, markNeededAct } from './lead.ts';
import { listMainNotes, listNotes } from './notes.ts';
import { listForeignWriteSteps } from './oddities.ts';
import { listAftermathSteps, listStallSteps, listOperationSteps } from './operation-steps.ts';
import { type RoleChange, findRolesAt } from '../../diagnosis/roles.ts';
import { type Records, type Scene, createScene, isLocated } from '../../diagnosis/scene.ts';
import { findLastStates, listTraceSteps } from './trace-steps.ts';
import { findLinks } from './links/links.ts';
import { listEarlierEvidence, listMachineSteps, listStackSteps } from './machine-steps.ts';
import { explainReproduction } from './reproduction.ts';
import { listServiceSteps } from './service-steps.ts';

/** Returns the explanation that a run carries, or else builds one from its records. */
export function getExplanation(
  run: Records & { readonly explanation?: Explanation },
): Explanation | null {
  return run.explanation ?? explain(run);
}

/**
 * Explains the witness of an invalid verdict; null for other verdicts. `findLinks` chooses the
 * faults and incidents. Each source of records then proposes weighted steps, and the heaviest are kept,
 * in chronological order.
 *
 * It never throws. A history may contain any value, and a verdict must not be lost because its
 * explanation does not understand one. The explanation then has no steps, and a note says why.
 */
export function explain(records: Records): Explanation | null {
  try {
    return buildExplanation(records);
  } catch (error) {
    const { reason, verdict } = records.results;
    if (verdict.valid !== 'invalid') return null;
    const notes = [
      `dtest could not explain this verdict (${messageOf(error)}). The verdict stands, and --json shows its evidence.`,
    ];
    return {
      schema: 1,
      headline: reason ?? verdict.summary,
      summary: verdict.summary,
      atNs: 0,
      steps: [],
      notes,
      mainNotes: notes,
      leaders: [],
      story: notes,
      settings: records.settings ?? [],
      nodes: [],
    };
  }
}

function buildExplanation(records: Records): Explanation | null {
  const scene = createScene(records);
  if (scene === null) return null;
  const reproduced = explainReproduction(scene);
  if (reproduced !== undefined) return reproduced;
  const { witness, toNs, roles, isTimed } = scene;
  const hasLeaders = roles.some(({ leads }) => leads !== undefined);
  const links = findLinks(scene);
  const operations = [
    ...listAllOperationSteps(scene, links.first.scene),
    ...listForeignWriteSteps(links.first.scene),
  ];
  const causes = isTimed
    ? markNeededAct(
        [
          ...listFaultSteps(scene, links),
          ...listMachineSteps(links),
          ...listEarlierEvidence(links),
        ],
        links,
      )
    : [];
  const timedSources = [
    hasLeaders ? listLeaderSteps : listWriterSteps,
    listTracedRestartSteps,
    listTraceSteps,
    listAftermathSteps,
    listStallSteps,
    listStackSteps,
    listServiceSteps,
  ];
  const core = [...operations, ...causes, ...listCrashSteps(scene), ...listReportSteps(scene)];
  const context = [
    // Without times, operations cannot be related to anything else.
    ...(isTimed ? timedSources.flatMap((list) => list(scene, links)) : []),
    ...listLogSteps(scene, links),
  ];
  // A story begins with its cause. What merely precedes that would push it out of sight.
  const startNs = causes.length === 0 ? -Infinity : findMin(core.map(({ timeNs }) => timeNs));
  const isKept = ({ kind, timeNs, weight }: Candidate): boolean =>
    timeNs >= startNs || kind === 'trace' || weight >= weights.lastChange;
  const candidates = [...core, ...context.filter(isKept)];
  const steps = isLocated(scene) ? chooseSteps(candidates, isTimed) : [];
  const posixDamage = links.incidents
    .flatMap(({ damage }) => damage)
    .find(({ damage }) => damage.needsPosix);
  const hidden = operations.filter(({ weight }) => weight >= weights.named).length - maxSteps;
  const notes = [
    ...(hidden > 0 ? [`The witness has ${hidden} more operations; --json lists them.`] : []),
    ...listNotes(scene, links, steps),
  ];
  const states =
    records.trace === undefined
      ? [...findRolesAt(roles, toNs)].map(([node, { role }]) => [node, { role }] as const)
      : [...findLastStates(records.trace.turns)];
  const lead = createLead(links.first);
  const named = new Set([...scene.nodes, ...steps.flatMap(({ nodes }) => nodes)]);
  return {
    schema: 1,
    headline: records.results.reason ?? records.results.verdict.summary,
    summary: witness.summary,
    atNs: witness.atNs ?? findLastTime(steps),
    ...(lead && { lead }),
    steps,
    notes,
    mainNotes: listMainNotes(scene, links),
    leaders: listLeaders(roles, steps),
    story: [
      ...(lead?.paragraphs ?? []),
      ...steps.map(({ when, text }) => `${when === '' ? '' : `At ${when}, `}${text}`),
      ...notes,
    ],
    settings: records.settings ?? [],
    ...(posixDamage && {
      posixDamage: `on ${posixDamage.node}, ${describeDamage(posixDamage.damage)}`,
    }),
    nodes: states
      .filter(([node]) => named.has(node) || states.length <= maxSteps)
      .map(([node, held]) => ({ node, held }))
      .sort((one, other) => one.node.localeCompare(other.node, 'en', { numeric: true })),
  };
}

/** If the story begins with another violation, the quoted one keeps only the operations that the headline names. */
function listAllOperationSteps(quoted: Scene, first: Scene): Candidate[] {
  const own = listOperationSteps(quoted);
  if (first === quoted) return own;
  const named = own.filter(({ weight }) => weight >= weights.named);
  const isNew = ({ events = [] }: Candidate): boolean =>
    !named.some((each) => each.events?.[0] === events[0]);
  // A step names its key unless that is the one of the headline.
  const witness = { ...first.witness, key: quoted.witness.key ?? first.witness.key };
  return [...named, ...listOperationSteps({ ...first, witness }).filter(isNew)];
}

/** The time of the last step that has one. */
function findLastTime(steps: readonly { readonly timeNs: number }[]): number {
  return Math.max(0, findMax(steps.map(({ timeNs }) => timeNs).filter(Number.isFinite)));
}

function chooseSteps(candidates: readonly Candidate[], isTimed: boolean): ExplainedStep[] {
  const isOfNode = ({ kind }: Candidate): boolean => kind === 'role' || kind === 'trace';
  // A node becomes leader in a step that the trace may describe too.
  const isSame = (one: Candidate, other: Candidate): boolean =>
    isOfNode(one) &&
    isOfNode(other) &&
    one.kind !== other.kind &&
    one.nodes[0] === other.nodes[0] &&
    one.timeNs === other.timeNs;
  const chosen = candidates
    .filter(({ weight }) => weight >= weights.background)
    .toSorted((one, other) => other.weight - one.weight)
    .filter((each, at, all) => !all.slice(0, at).some((other) => isSame(each, other)))
    .slice(0, maxSteps);
  const lastNs = findLastTime(chosen);
  return candidates
    .filter((each) => chosen.includes(each))
    .sort((one, other) => (one.timeNs === other.timeNs ? 0 : one.timeNs - other.timeNs))
    .map((candidate) => {
      const { weight: _, position: __, who = candidate.nodes[0] ?? 'cluster', ...step } = candidate;
      const when = isTimed ? formatInstant(step.timeNs, 4) : `event ${step.timeNs}`;
      const time = step.timeNs === Infinity ? { timeNs: lastNs, when: '' } : { when };
      return { ...step, ...time, who, rank: chosen.indexOf(candidate) };
    });
}

/** Lists the last periods of leadership that overlap the steps. */
function listLeaders(
  changes: readonly RoleChange[],
  steps: readonly { readonly timeNs: number }[],
): Leadership[] {
  const times = steps.map(({ timeNs }) => timeNs);
  return changes
    .filter(({ leads, timeNs }) => leads !== undefined && timeNs <= Math.max(...times))
    .slice(-maxSteps)
    .map(({ node, role, timeNs, endNs }) => ({ node, role, fromNs: timeNs, toNs: endNs }))
    .filter(({ toNs }) => toNs === null || toNs > Math.min(...times));
}
