import type { Node } from '../../core/cluster.ts';
import { messageOf } from '../../core/message-of.ts';
import { settleAll } from '../../core/settle-all.ts';
import { type ProbeStep, listProbeCases } from './probe-cases.ts';
import { findDeviation, formatOutcome, formatExpected } from './deviation.ts';
import { type Finding, toExchanges, unknownCause } from './finding.ts';
import { waitForFirstWrite } from './first-write.ts';
import { type Trial, invokeOnce, whyNotReady, readUntil } from './trial.ts';

/** Checks that acknowledged writes survive killing and restarting all nodes. */
export async function tryRestart(trial: Trial): Promise<readonly Finding[]> {
  const known = listProbeCases(trial.system.driver.operations).find(
    ({ steps }) => steps.length > 1,
  );
  const last = known?.steps.at(-1);
  if (known === undefined || last === undefined) return [];
  const did = `${known.did.replace(/, then read$/, '')}, kill all nodes, start them again, then read`;
  const common = { did, expected: formatExpected(last.wanted) };
  const isExcluded = trial.system.traits?.fullRestart === false;
  const obstacle = isExcluded ? 'the system sets `fullRestart: false`' : trial.obstacleTo('kill');
  if (obstacle !== null) return [{ ...common, came: obstacle, result: 'skipped' }];
  // The earlier checks may have moved the leader.
  const first = await waitForFirstWrite(trial);
  if ('problem' in first) {
    return [
      {
        ...first.problem,
        result: 'wrong',
        concernsService: true,
        did: `${first.problem.did}, after the checks above`,
        next: adviceOnRecovery,
      },
    ];
  }
  const key = trial.freshKey();
  for (const each of known.steps) {
    const outcome =
      each.op === 'read'
        ? await readUntil(trial, [first.serving], key, (read) => findDeviation(each, read) === null)
        : await invokeOnce(trial, first.serving, { op: each.op, key, value: each.value });
    // A problem with the operations themselves has already been reported.
    if (findDeviation(each, outcome) !== null) return [];
  }
  const notReady = await restartAll(trial);
  if (notReady !== null) {
    return [
      {
        ...common,
        came: `the nodes did not recover: ${notReady}`,
        result: 'wrong',
        concernsService: true,
        next: adviceOnRecovery,
      },
    ];
  }
  // Many systems apply their log only after an election and a new write.
  await waitForFirstWrite(trial);
  return [{ ...common, ...(await checkStillPresent(trial, last, key)) }];
}

/**
 * Kills and restarts all nodes. Resolves with the reason if they do not become ready, otherwise
 * null.
 */
export async function restartAll(trial: Trial): Promise<string | null> {
  const { nodes } = trial.cluster;
  await Promise.all(nodes.map((node) => node.kill()));
  return startAgain(trial, nodes);
}

/** Starts killed nodes. Resolves with why one exited or the cluster is not ready, otherwise null. */
export async function startAgain(trial: Trial, nodes: readonly Node[]): Promise<string | null> {
  try {
    await settleAll(nodes.map((node) => node.start()));
  } catch (error) {
    trial.signal?.throwIfAborted();
    return messageOf(error);
  }
  return whyNotReady(trial);
}

export const adviceOnRecovery = `${unknownCause}. A node restarts with the same command, on the files that the kill left, and \`setup\` does not run again`;

export const adviceOnLoss = 'a run that kills nodes may report this as a violation';

function adviseOnLoss({ cluster, obstacleTo }: Trial): string {
  const place = cluster.world === 'local' ? '' : '. Only what a node keeps in `dataDir` survives';
  const faults =
    cluster.nodes.length < 2 || (obstacleTo('partition') ?? obstacleTo('pause')) !== null
      ? ''
      : '. If the service is not meant to keep its data, test it with --nemesis partition,pause';
  return `${adviceOnLoss}${place}${faults}`;
}

async function checkStillPresent(
  trial: Trial,
  last: ProbeStep,
  key: string | number,
): Promise<Pick<Finding, 'came' | 'result' | 'concernsService' | 'next' | 'exchanges'>> {
  const outcome = await readUntil(
    trial,
    trial.clientNodes,
    key,
    (each) => findDeviation(last, each) === null,
  );
  const came = formatOutcome(outcome);
  if (findDeviation(last, outcome) === null) return { came, result: 'good' };
  return {
    came,
    result: 'wrong',
    concernsService: true,
    // A read that fails does not show that the value is lost.
    next: outcome.phase === 'ok' ? adviseOnLoss(trial) : adviceOnRecovery,
    exchanges: toExchanges(null, outcome),
  };
}
