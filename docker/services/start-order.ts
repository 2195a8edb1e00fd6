import type Docker from 'dockerode';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Container, Dependency } from '../../core/system/container.ts';
import { ExitedAtStart } from '../../core/cluster/incarnation.ts';
import { summarizeLog } from '../../core/cluster/log-summary.ts';
import { messageOf } from '../../core/message-of.ts';
import type { WorldOptions } from '../../core/cluster/world.ts';
import { demultiplex } from '../demultiplex.ts';

/** A node or companion whose container has been created. */
export interface Member {
  readonly name: string;
  readonly settings: Container | undefined;
  readonly container: Docker.Container;
  readonly start: () => Promise<unknown>;
}

/** `available` means healthy if the service declares a health check, and otherwise started. */
type RequiredState = Dependency['condition'] | 'available';

interface Prerequisite {
  readonly member: Member;
  readonly condition: RequiredState;
  readonly isRequired: boolean;
}

const minHealthTimeoutMs = 120_000;
const completionTimeoutMs = 600_000;
const pollIntervalMs = 200;

/**
 * Starts every container once its `depends_on` conditions hold. In addition, the nodes wait for all
 * companions that do not depend on a node. The dependencies must have no cycle.
 */
export async function startInOrder(
  nodes: readonly Member[],
  companions: readonly Member[],
  { onProgress: report = () => undefined, signal }: Pick<WorldOptions, 'onProgress' | 'signal'>,
): Promise<void> {
  const members = [...companions, ...nodes];
  const listDeclared = (member: Member): Prerequisite[] => listPrerequisites(member, members);
  const declared = members.flatMap(listDeclared);
  const implied = companions
    .filter((member) => !dependsOnNode(member, nodes, companions))
    .map((member): Prerequisite => {
      // What the file says of a service takes precedence: it may be a job, or optional.
      const isAwaited = declared.some(
        (each) => each.member === member && (each.condition !== 'started' || !each.isRequired),
      );
      return { member, condition: isAwaited ? 'started' : 'available', isRequired: true };
    });

  const failure = new AbortController();
  const ended = AbortSignal.any([failure.signal, ...(signal === undefined ? [] : [signal])]);
  const starts = new Map<Member, Promise<void>>();
  const startOnce = (member: Member): Promise<void> => {
    const started = starts.get(member) ?? startAfterPrerequisites(member);
    starts.set(member, started);
    return started;
  };
  const satisfy = async ({ member, condition, isRequired }: Prerequisite): Promise<void> => {
    await startOnce(member);
    try {
      await waitForCondition(member, condition, { report, signal: ended });
    } catch (error) {
      if (isRequired || ended.aborted) throw error;
      report(`continuing without the optional ${member.name}: ${messageOf(error)}`);
    }
  };
  const startAfterPrerequisites = async (member: Member): Promise<void> => {
    const prerequisites = [...listDeclared(member), ...(nodes.includes(member) ? implied : [])];
    await Promise.all(prerequisites.map(satisfy));
    ended.throwIfAborted();
    await member.start();
  };

  // The first failure ends all waits, and no start is in progress when the caller cleans up.
  await Promise.all(
    members.map((member) => startOnce(member).catch((error: unknown) => failure.abort(error))),
  );
  ended.throwIfAborted();
}

function listPrerequisites({ settings }: Member, members: readonly Member[]): Prerequisite[] {
  return (settings?.dependsOn ?? []).flatMap(({ service, condition, isRequired }) =>
    members
      .filter((member) => member.settings?.service === service)
      .map((member) => ({ member, condition, isRequired })),
  );
}

/** Whether a companion starts after a node, directly or through other companions. */
export function dependsOnNode(
  companion: Member,
  nodes: readonly Member[],
  companions: readonly Member[],
): boolean {
  return listPrerequisites(companion, [...companions, ...nodes]).some(
    ({ member }) => nodes.includes(member) || dependsOnNode(member, nodes, companions),
  );
}

async function waitForCondition(
  { name, container, settings }: Member,
  condition: RequiredState,
  { report, signal }: { readonly report: (message: string) => void; readonly signal: AbortSignal },
): Promise<void> {
  const check = settings?.healthCheck;
  const declaresCheck = check !== undefined && check.test.length > 0 && check.test[0] !== 'NONE';
  if (condition === 'started' || (condition === 'available' && !declaresCheck)) return;
  const goal = condition === 'completed' ? 'complete successfully' : 'be healthy';
  report(`waiting for ${name} to ${goal}`);
  const timeoutMs = condition === 'completed' ? completionTimeoutMs : getHealthTimeoutMs(settings);
  const deadlineMs = performance.now() + timeoutMs;
  for (;;) {
    const { State: state } = await container.inspect();
    const progress = condition === 'completed' ? assessCompletion(state) : assessHealth(state);
    if (progress === 'reached') return;
    if (progress !== 'pending' || performance.now() > deadlineMs) {
      const found =
        progress === 'pending' ? `did not within ${timeoutMs / 1000} s` : progress.failure;
      const output = await container.logs({ stdout: true, stderr: true, follow: false });
      const log = summarizeLog(demultiplex(output));
      const message = `Expected ${name} to ${goal}, but it ${found}; its log:\n${log}`;
      throw state.Running ? new Error(message) : new ExitedAtStart(message, state.ExitCode);
    }
    await sleep(pollIntervalMs, undefined, { signal });
  }
}

/** Leaves Docker the time to declare the container unhealthy. */
function getHealthTimeoutMs(settings: Container | undefined): number {
  if (settings?.healthCheck === undefined) return minHealthTimeoutMs;
  const { startPeriodMs, intervalMs, retries } = settings.healthCheck;
  return minHealthTimeoutMs + startPeriodMs + intervalMs * retries;
}

type State = Docker.ContainerInspectInfo['State'];
type Progress = 'reached' | 'pending' | { readonly failure: string };

function assessCompletion(state: State): Progress {
  if (state.Running) return 'pending';
  return state.ExitCode === 0 ? 'reached' : { failure: `exited with code ${state.ExitCode}` };
}

function assessHealth(state: State): Progress {
  if (state.Restarting) return 'pending';
  if (!state.Running) return { failure: `is not running (exit code ${state.ExitCode})` };
  if (state.Health === undefined) return { failure: 'has no health check' };
  if (state.Health.Status === 'unhealthy') return { failure: 'is unhealthy' };
  return state.Health.Status === 'healthy' ? 'reached' : 'pending';
}
