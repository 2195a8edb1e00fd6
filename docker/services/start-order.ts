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

/** `available` means healthy or completed if the service has a health check, and otherwise started. */
type RequiredState = Dependency['condition'] | 'available';

interface Prerequisite {
  readonly member: Member;
  readonly condition: RequiredState;
  readonly isRequired: boolean;
}

type WaitOptions = Pick<WorldOptions, 'onProgress' | 'onWarning' | 'signal'>;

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
  options: WaitOptions,
): Promise<void> {
  const { onProgress, signal } = options;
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
      await waitForCondition(member, condition, { ...options, signal: ended });
    } catch (error) {
      if (isRequired || ended.aborted) throw error;
      onProgress?.(`continuing without the optional ${member.name}: ${messageOf(error)}`);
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

/** Rejects with the member's log if it fails to reach the state. */
export async function waitForCondition(
  { name, container, settings }: Member,
  condition: RequiredState,
  { onProgress, onWarning, signal }: WaitOptions,
): Promise<void> {
  if (condition === 'started') return;
  const check = await findHealthCheck(container);
  if (condition === 'available' && check === undefined) return;
  const goal = condition === 'completed' ? 'complete successfully' : 'be healthy';
  onProgress?.(`waiting for ${name} to ${goal}`);
  const timeoutMs = condition === 'completed' ? completionTimeoutMs : getHealthTimeoutMs(check);
  const deadlineMs = performance.now() + timeoutMs;
  for (;;) {
    const { State: state } = await container.inspect();
    const progress = assess[condition](state);
    if (progress === 'reached') return;
    if (progress !== 'pending' || performance.now() > deadlineMs) {
      const found =
        progress === 'pending' ? `did not within ${timeoutMs / 1000} s` : progress.failure;
      // A worker often shares the image of a server, and can never pass the check of that image.
      if (condition === 'available' && settings?.healthCheck === undefined && state.Running) {
        onWarning?.(
          `the service ${name} does not pass the health check of its image, so dtest goes on; to skip this wait, give it \`healthcheck: { disable: true }\``,
        );
        return;
      }
      const output = await container.logs({ stdout: true, stderr: true, follow: false });
      const log = summarizeLog(demultiplex(output));
      const message = `Expected ${name} to ${goal}, but it ${found}; its log:\n${log}`;
      throw state.Running ? new Error(message) : new ExitedAtStart(message, state.ExitCode);
    }
    await sleep(pollIntervalMs, undefined, { signal });
  }
}

/** Returns the check that Docker runs, which combines the file's and the image's. */
export async function findHealthCheck(
  container: Docker.Container,
): Promise<Docker.HealthConfig | undefined> {
  const { Healthcheck: check } = (await container.inspect()).Config;
  const [kind = 'NONE'] = check?.Test ?? [];
  return kind === 'NONE' ? undefined : check;
}

/** Leaves Docker the time to declare the container unhealthy. It omits the values that are its defaults. */
function getHealthTimeoutMs(check: Docker.HealthConfig = {}): number {
  const { StartPeriod: startNs = 0, Interval: intervalNs = 30e9, Retries: retries = 3 } = check;
  return minHealthTimeoutMs + (startNs + intervalNs * retries) / 1e6;
}

type State = Docker.ContainerInspectInfo['State'];
type Progress = 'reached' | 'pending' | { readonly failure: string };

const assess = {
  completed: assessCompletion,
  healthy: assessHealth,
  available: (state: State) => (state.Running ? assessHealth(state) : assessCompletion(state)),
};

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
