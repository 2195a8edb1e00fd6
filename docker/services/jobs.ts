// Waits for the jobs that set up a cluster, such as one that joins its nodes or loads fixtures.
//
// A Compose file does not say which services are jobs, and a job often shares its image and most of
// its settings with the nodes. So dtest watches each service that depends on a node: a job ends, and a
// server passes its health check, or listens on a port that the file declares. Any other port proves
// nothing, because Erlang's tools, for example, listen while they work. A service that does none of
// this, such as a worker, is given the time of a start.
import type Docker from 'dockerode';
import { setTimeout as sleep } from 'node:timers/promises';
import { ExitedAtStart } from '../../core/cluster/incarnation.ts';
import { summarizeLog } from '../../core/cluster/log-summary.ts';
import type { Service } from '../../core/cluster/service.ts';
import type { WorldOptions } from '../../core/cluster/world.ts';
import { defaultStartTimeoutMs } from '../../core/cluster/world-traits.ts';
import { execute } from '../execute.ts';
import { listListeners, parseListeningPorts } from '../listening.ts';
import { type Member, findHealthCheck, waitForCondition } from './start-order.ts';

export interface JobContext {
  readonly docker: Docker;
  readonly options: Pick<WorldOptions, 'system' | 'signal' | 'onProgress' | 'onWarning'>;
  readonly helperImage: string;
  readonly labels: Record<string, string>;
}

const pollIntervalMs = 250;

/** Resolves when the service has succeeded, is healthy, or is evidently no job. Rejects with its log if it fails. */
export async function waitIfJob(
  member: Member,
  service: Service,
  context: JobContext,
): Promise<void> {
  const { name, container, settings } = member;
  if (service.isOptional) return;
  if ((await findHealthCheck(container)) !== undefined)
    return waitForCondition(member, 'available', context.options);
  if (service.isPermanent) return;
  const ports = settings?.declaredPorts ?? [];
  const { system, signal, onProgress, onWarning } = context.options;
  const timeoutMs = system.traits.startTimeoutMs ?? defaultStartTimeoutMs;
  const deadlineMs = performance.now() + timeoutMs;
  const fail = async (what: string, code: number): Promise<never> => {
    const log = summarizeLog(await service.logs());
    throw new ExitedAtStart(
      `Expected the job ${name} to succeed, but it ${what}; its log:\n${log}`,
      code,
    );
  };
  onProgress?.(
    `waiting for ${name} to complete${ports.length > 0 ? ', or to listen on its port' : ''}`,
  );
  await using sockets = ports.length > 0 ? await watchSockets(container, context) : undefined;
  do {
    const { State: state } = await container.inspect();
    if (!state.Running && state.ExitCode === 0) return;
    if (!state.Running) return await fail(`exited with code ${state.ExitCode}`, state.ExitCode);
    if ((await sockets?.listPorts())?.some((port) => ports.includes(port)) === true) return;
    await sleep(pollIntervalMs, undefined, { signal });
  } while (performance.now() < deadlineMs);
  const last = (await service.listExits()).at(-1);
  if (last !== undefined && !last.hasRestarted)
    return await fail(`was still failing after ${timeoutMs / 1000} s`, last.code);
  onWarning?.(
    `the service ${name} neither ended nor listened on a port of its \`expose\` or \`ports\` within ${timeoutMs / 1000} s, so dtest goes on; if it is a job, raise \`startTimeoutMs\`, and otherwise give it such a port, a health check or \`restart: unless-stopped\` to skip this wait`,
  );
}

interface Sockets extends AsyncDisposable {
  listPorts(): Promise<readonly number[]>;
}

/** The service's image may have no shell, so a helper joins its network namespace. A restart replaces that namespace. */
async function watchSockets(
  service: Docker.Container,
  { docker, helperImage, labels }: JobContext,
): Promise<Sockets> {
  const helper = await docker.createContainer({
    Image: helperImage,
    Labels: labels,
    StopSignal: 'SIGKILL',
    HostConfig: { NetworkMode: `container:${service.id}`, CapDrop: ['ALL'] },
  });
  let joinedStart: string | undefined;
  const listSockets = async (): Promise<string> => {
    const { StartedAt: start } = (await service.inspect()).State;
    if (start !== joinedStart) await helper.restart();
    joinedStart = start;
    return execute(helper, ['sh', '-c', listListeners]);
  };
  return {
    // The helper cannot join a service that has just exited, which the caller sees next.
    listPorts: () => listSockets().then(parseListeningPorts, () => []),
    async [Symbol.asyncDispose]() {
      await helper.remove({ force: true });
    },
  };
}
