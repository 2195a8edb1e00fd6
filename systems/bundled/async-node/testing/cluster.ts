import { mkdtemp, rm } from 'node:fs/promises';
import { type Server, createServer } from 'node:http';
import { createRequire } from 'node:module';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { getRequestListener } from '@hono/node-server';
import { expect } from 'vitest';
import { findSystem } from '../../../../plan/registry/find-system.ts';
import type { NodeEnv } from '../../../../bundled/async-node/env.ts';
import { openRealFiles } from '../../../../bundled/async-node/real/files.ts';
import type { Cluster } from '../../../../core/cluster/cluster.ts';
import type { SimulatedEnvironment } from '../../../../core/simulation/environment.ts';
import type { Json } from '../../../../core/json.ts';
import type { Machine } from '../../../../worlds/simulator/machine.ts';
import { createSimulatedWorld } from '../../../../worlds/simulator/world.ts';
import type { Probe, ProbeContext } from './probe.ts';

export const probeFile = join(import.meta.dirname, 'probe.node.ts');

export interface ProbedNode extends Machine {
  /** Resolves with the probe's result, or with the error that the client recorded. */
  ask<Input extends Json>(probe: Probe<Input>, input?: Input): Promise<unknown>;
  /** Starts the node, and waits until it serves. */
  boot(): Promise<void>;
}

interface Bench {
  readonly cluster: Cluster;
  readonly n1: ProbedNode;
  readonly n2: ProbedNode;
  readonly sleep: (ms: number) => Promise<void>;
}

/** Runs the work on two simulated probe nodes. */
export async function simulateProbes<Result>(
  work: (bench: Bench) => Promise<Result>,
  options: { readonly seed?: number; readonly conditions?: SimulatedEnvironment } = {},
  file = probeFile,
): Promise<Result> {
  const system = await findSystem(file);
  const world = createSimulatedWorld();
  const { clock } = world.time;
  const toProbed = (node: Machine): ProbedNode => ({
    ...node,
    async ask(probe, input) {
      await using client = await system.driver.connect(node, {
        settings: {},
        timeoutMs: 600_000,
        clock,
      });
      const outcome = await client.invoke({ op: String(probe), value: input ?? null });
      return outcome.phase === 'ok' ? outcome.value : outcome.error;
    },
    boot: () => node.start().then(() => clock.sleep(200)),
  });
  return await world.time.run(async () => {
    const place = {
      system,
      settings: {},
      nodes: ['n1', 'n2'],
      runId: 'probe',
      workDir: '',
      keep: false,
      owner: 'test',
      linkFaults: true,
    };
    await using cluster = await world.start({ ...place, ...options });
    await clock.sleep(200);
    const [n1, n2] = (cluster.nodes as Machine[]).map(toProbed) as [ProbedNode, ProbedNode];
    return await work({ cluster, n1, n2, sleep: (ms) => clock.sleep(ms) });
  });
}

export function runSimulated<Input extends Json>(
  probe: Probe<Input>,
  input?: Input,
): Promise<unknown> {
  return simulateProbes(({ n1 }) => n1.ask(probe, input));
}

/** Runs a probe in this process, with the real modules, a real directory and a real HTTP server. */
export async function runNatively<Input extends Json>(
  probe: Probe<Input>,
  input?: Input,
): Promise<unknown> {
  const root = await mkdtemp(join(tmpdir(), 'dtest-probe-'));
  const servers: Server[] = [];
  const { fs, syncFs } = openRealFiles(root, (action) => {
    throw new Error(action);
  });
  const context: Partial<ProbeContext> = {
    env: { fs } as NodeEnv,
    syncFs: syncFs as ProbeContext['syncFs'],
    require: createRequire(import.meta.url) as ProbeContext['require'],
    importStream: () => import('node:stream'),
    hostName: '127.0.0.1',
    async serve(handler) {
      const listener = getRequestListener(handler, { overrideGlobalObjects: false });
      const server = createServer((request, response) => void listener(request, response));
      servers.push(server);
      await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
      return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
    },
  };
  try {
    // A request reaches a node in an I/O callback.
    const result = await new Promise((resolve) => {
      process
        .getBuiltinModule('fs')
        .stat(root, () => resolve(probe(context as ProbeContext, input as Input)));
    });
    return JSON.parse(JSON.stringify(result ?? null));
  } finally {
    for (const server of servers) server.close().closeAllConnections();
    await rm(root, { recursive: true });
  }
}

export async function expectSame(probe: Probe): Promise<void> {
  const expected = await runNatively(probe);
  expect(expected).not.toBeNull();
  expect(await runSimulated(probe)).toEqual(expected);
}
