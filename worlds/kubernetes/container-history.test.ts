import { mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PassThrough, Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { finished } from 'node:stream/promises';
import { expect, it } from 'vitest';
import { createContainerHistory } from './container-history.ts';
import type { ClusterEvent, Pod, Termination } from './resources.ts';

interface Scenario {
  readonly exit: Termination;
  readonly hasLivenessProbe?: boolean;
  readonly isDeleted?: boolean;
  readonly isKilled?: boolean;
  readonly isDeploying?: boolean;
  readonly event?: string;
}

function createPod(status: object, { hasLivenessProbe, isDeleted }: Partial<Scenario>): Pod {
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name: 'db-0', uid: 'u1', ...(isDeleted === true && { deletionTimestamp: 'now' }) },
    spec: { containers: [{ name: 'db', ...(hasLivenessProbe === true && { livenessProbe: {} }) }] },
    status: { containerStatuses: [{ name: 'db', restartCount: 0, ...status }] },
  };
}

const running = (containerID: string, startedAt: string) => ({
  containerID,
  state: { running: { startedAt } },
});

/** Plays one exit of a container, and its restart unless its pod is being deleted. */
function play(scenario: Scenario) {
  const { exit, event, isKilled = false, isDeleted = isKilled } = scenario;
  const spawn = (): never => {
    throw new Error('expected no logs to be read');
  };
  const history = createContainerHistory('db', { spawn, signal: AbortSignal.abort() }, 'unused');
  history.observePod(
    createPod(running('c1', '2030-01-01T00:00:01Z'), { ...scenario, isDeleted: false }),
    false,
  );
  if (scenario.isDeploying !== true) history.endDeployment();
  for (const run of isKilled ? history.listRuns() : []) run.endedBy = 'kill';
  const terminated = { ...exit, containerID: 'c1' };
  const status = isDeleted
    ? { containerID: 'c1', state: { terminated } }
    : { ...running('c2', '2030-01-01T00:00:09Z'), lastState: { terminated } };
  history.observePod(createPod(status, { ...scenario, isDeleted }), false);
  history.observeEvent({
    reason: 'Killing',
    message: event,
    lastTimestamp: '2030-01-01T00:00:08Z',
    involvedObject: { kind: 'Pod', name: 'db-0', uid: 'u1', fieldPath: 'spec.containers{db}' },
  } as ClusterEvent);
  return history;
}

const probeEvent = 'Container db failed liveness probe, will be restarted';

it.each<[string, Scenario, boolean]>([
  ['an exit by itself', { exit: { exitCode: 3 } }, true],
  ['an exit with code 0', { exit: { exitCode: 0 }, hasLivenessProbe: true }, true],
  [
    'running out of memory',
    { exit: { exitCode: 137, reason: 'OOMKilled' }, hasLivenessProbe: true },
    true,
  ],
  ['an exit just before a kill', { exit: { exitCode: 1 }, isKilled: true }, true],
  ['a kill', { exit: { exitCode: 137 }, isKilled: true }, false],
  ['an exit on deletion', { exit: { exitCode: 1 }, isDeleted: true }, false],
  ['an exit during the deployment', { exit: { exitCode: 1 }, isDeploying: true }, false],
  ['an exit after a failed probe', { exit: { exitCode: 1 }, event: probeEvent }, false],
  [
    'a failed probe whose event was dropped',
    { exit: { exitCode: 143 }, hasLivenessProbe: true },
    false,
  ],
])('%s: whether it is a crash', async (_, scenario, isCrash) => {
  const [first] = await play(scenario).listIncarnations();
  expect(first?.endedAgoMs).toBeDefined();
  expect(first?.exit?.code).toBe(isCrash ? scenario.exit.exitCode : undefined);
});

it('restarts by the kubelet are listed with their cause', () => {
  const scenarios: Scenario[] = [
    { exit: { exitCode: 0 }, event: probeEvent },
    { exit: { exitCode: 2 }, isDeploying: true },
    { exit: { exitCode: 137 }, isKilled: true },
  ];
  expect(scenarios.flatMap((scenario) => play(scenario).listRestarts())).toEqual([
    'the container db of pod/db-0 failed a probe',
    'the container db of pod/db-0 exited with code 2 during the deployment',
  ]);
});

it.each([
  ['is whole if kubectl followed it to the end', '', true, 'the first line'],
  ['is an error if kubectl failed', 'unexpected EOF', true, 'pod/db-0: unexpected EOF'],
  ['is an error if kubectl ended before the container', '', false, 'it ended early'],
])('a long log %s', async (_, errors, hasEnded, expected) => {
  using directory = mkdtempDisposableSync(join(tmpdir(), 'dtest-pod-logs-'));
  const stdout = Readable.from(['the first line\n', 'served\n'.repeat(400_000)]);
  const ended = finished(stdout).then(() => errors);
  const spawn = () => ({ stdin: new PassThrough(), stdout, ended, stop: () => undefined });
  const { signal } = new AbortController();
  const history = createContainerHistory('db', { spawn, signal }, join(directory.path, 'n1'));
  history.observePod(createPod(running('c1', '2030-01-01T00:00:01Z'), {}), hasEnded);
  history.listRuns()[0]?.start.recordResponse();
  await ended;
  expect(await text(history.streamLogs()).catch(String)).toContain(expected);
});
