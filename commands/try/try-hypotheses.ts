import type { Topology } from '../../core/system/roles.ts';
import { type System, getDefaultNodes } from '../../core/system/system.ts';
import { createNodeNamer, nameNodesInData } from '../../reports/node-names.ts';
import type { ClusterTrial } from './create-trial.ts';
import { loadChanged } from './edits.ts';
import { type TriedCluster, tryCluster } from './try-cluster.ts';
import type { FieldChange, TryCheck } from './try-check.ts';

/** The last trial, after the checks whose proposals led to it. */
export interface FinalTrial extends Pick<TriedCluster, 'findings' | 'logs' | 'milestones'> {
  readonly system: System;
  readonly nodes: number;
}

/**
 * Tries a system file. If that suggests edits, starts the cluster with each in turn, proposes the
 * first that works, and continues from there.
 */
export async function tryWithProposals(request: ClusterTrial): Promise<FinalTrial> {
  return testHypotheses(request, await tryNamed(request));
}

async function testHypotheses(request: ClusterTrial, tried: TriedCluster): Promise<FinalTrial> {
  // A simulation has only one cluster.
  const hypotheses = request.world.time === undefined ? tried.hypotheses : [];
  for (const { finding, changes: own, goal, explanation } of hypotheses) {
    // Each field is proposed once, which also ends the search.
    if (request.changes.some((each) => 'field' in each && isSameField(each, own[0]))) continue;
    const changes = [...request.changes, ...own];
    const system = await loadChanged(request.system, changes);
    if (system === null) continue;
    request.onNote?.(`trying the file with \`${own[0].field}: ${own[0].value}\``);
    const hasOtherNodes = getDefaultNodes(system) !== getDefaultNodes(request.system);
    const nodes = hasOtherNodes ? getDefaultNodes(system) : request.nodes;
    const changed = { ...request, system, changes, nodes };
    const other = await tryNamed(changed);
    if (!other.milestones.includes(goal)) continue;
    const [change, ...furtherChanges] = own;
    const { concernsService: _, ...check } = finding;
    // The nodes of the changed file may have other IDs.
    const facts = nameNodesInData(check, getTopology(request));
    const proposal: TryCheck = {
      ...facts,
      next: explanation,
      change,
      ...(furtherChanges.length > 0 && { furtherChanges }),
    };
    const final = await testHypotheses(changed, other);
    return { ...final, findings: [proposal, ...final.findings] };
  }
  return { ...tried, system: request.system, nodes: request.nodes };
}

function isSameField(one: FieldChange, other: FieldChange): boolean {
  return one.field === other.field && one.within?.join() === other.within?.join();
}

/** Calls the nodes by their names in the progress of a trial. */
function tryNamed(request: ClusterTrial): Promise<TriedCluster> {
  const { onProgress, onNote } = request;
  const nameNodes = createNodeNamer(getTopology(request));
  return tryCluster({
    ...request,
    onProgress: onProgress && ((doing) => onProgress(nameNodes(doing))),
    onNote: onNote && ((line) => onNote(nameNodes(line))),
  });
}

function getTopology({ system, nodes }: ClusterTrial): Topology {
  return { nodes, roles: system.traits.roles };
}
