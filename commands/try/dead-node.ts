import type { Node } from '../../core/cluster/cluster.ts';
import type { Op, Outcome } from '../../core/history/event.ts';
import { formatOutcome } from './format-outcome.ts';
import { type TryCheck, toExchanges } from './try-check.ts';
import { describeNoRecovery, startAgain } from './restart.ts';
import { type Trial, createUpdate, invokeOnce, connectClient, readUntil } from './trial.ts';

/**
 * Checks that a write to a dead node fails or is indeterminate, with a connected client and with a
 * new one. A write reported as failed must not appear later, or runs would report violations in a
 * correct system.
 */
export async function tryDeadNode(trial: Trial, serving: Node): Promise<readonly TryCheck[]> {
  const [old, fresh] = [createUpdate(trial, 6), createUpdate(trial, 7)];
  if (old === undefined || fresh === undefined) return [];
  const { op: change } = old;
  const unsupportedReason = trial.whyUnsupported('kill');
  const did = `${change} to a dead node`;
  const choosesNodes = trial.system.traits.asksAllNodes;
  const expected = choosesNodes
    ? 'any outcome, since the client chooses its nodes'
    : 'failed or indeterminate, never ok';
  if (unsupportedReason !== null)
    return [{ did, came: unsupportedReason, expected, result: 'skipped' }];
  const victim = trial.clientNodes.findLast((node) => node !== serving) ?? serving;
  const outcomes: Outcome[] = [];
  {
    await using client = await connectClient(trial, victim);
    // A client may connect only for its first request.
    await client.invoke(
      canRead(trial) ? { ...old, op: 'read', value: null } : { ...old, ...createUpdate(trial, 5) },
    );
    await victim.kill();
    outcomes.push(await client.invoke(old));
    outcomes.push(await invokeOnce(trial, victim, fresh));
  }
  const notReady = await startAgain(trial, [victim]);
  const came = [...new Set(outcomes.map(formatOutcome))].join('; ');
  const common = { did: `${change} to ${victim.id}, which is dead`, expected };
  const exchanges = outcomes.flatMap((outcome) => toExchanges(victim, outcome));
  if (notReady !== null) {
    const problem = `${victim.id} did not recover after its restart: ${notReady}`;
    return [{ ...common, ...describeNoRecovery(problem) }];
  }
  if (!choosesNodes && outcomes.some(({ phase }) => phase === 'ok')) {
    return [
      {
        ...common,
        came: 'ok',
        result: 'wrong',
        next: (await isWriteVisible(trial, [old, fresh], outcomes, 'ok'))
          ? `a read then returned the value, so a process other than ${victim.id} took the ${change}. If the client chooses its nodes itself, set \`asksAllNodes: true\``
          : 'dtest does not know whether the client reached another node, or took an error for a success',
        exchanges,
      },
    ];
  }
  const isVisible = await isWriteVisible(trial, [old, fresh], outcomes, 'fail');
  if (!isVisible) return [{ ...common, came, result: 'good' }];
  return [
    {
      ...common,
      came: `${came}; but later the change was there`,
      result: 'wrong',
      next: 'the client reported a definite failure, which is correct only if the change can never take effect',
      exchanges,
    },
  ];
}

function canRead({ system }: Trial): boolean {
  return system.driver.operations.includes('read');
}

/** Whether a read returns one of the writes that ended in this phase. */
async function isWriteVisible(
  trial: Trial,
  updates: readonly Op[],
  outcomes: readonly Outcome[],
  phase: Outcome['phase'],
): Promise<boolean> {
  if (!canRead(trial)) return false;
  for (const [at, outcome] of outcomes.entries()) {
    const { op = '', key, value = null } = updates[at] ?? {};
    // Only these values identify their update, and a read returns them.
    const isTraceable = ['write', 'append', 'add'].includes(op);
    if (outcome.phase !== phase || key === undefined || !isTraceable) continue;
    const hasValue = (read: Outcome): boolean =>
      read.phase === 'ok' && [read.value].flat().includes(value);
    // The first answer settles a failed write, which is expected to be absent.
    const isSettled = phase === 'ok' ? hasValue : (read: Outcome) => read.phase === 'ok';
    if (hasValue(await readUntil(trial, trial.clientNodes, key, isSettled))) return true;
  }
  return false;
}
