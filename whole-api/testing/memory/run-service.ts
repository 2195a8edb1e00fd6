// Runs the workload `api` and its judge on a service in memory. A run with all its control runs takes a
// fraction of a second, where one on a simulated program takes several.
import type { ApiAnswer, ApiDriver } from '../../../core/api/description.ts';
import type { Cluster } from '../../../core/cluster/cluster.ts';
import type { World } from '../../../core/cluster/world.ts';
import type { JsonObject } from '../../../core/json.ts';
import { rngOf } from '../../../core/math/rng.ts';
import type { Plan, Results } from '../../../core/run/run.ts';
import type { System } from '../../../core/system/system.ts';
import { type ApiDefinition, defineSystem } from '../../../index.ts';
import { createTest } from '../../../plan/create-test.ts';
import { type RunFlags, defaultRunOptions } from '../../../plan/options.ts';
import { createPlan } from '../../../plan/plan.ts';
import { findSystem } from '../../../plan/registry/find-system.ts';
import { type Parts, resolveParts } from '../../../plan/registry/parts.ts';
import { executeTest } from '../../../runner/execute.ts';
import type { Execution } from '../../../runner/execution.ts';
import { noSink } from '../../../runner/recorder.ts';
import { nemeses } from '../../../runner/testing/finished-run.ts';
import { evaluateRun } from '../../../runner/verdict/evaluate.ts';
import { createSimulation } from '../../../worlds/simulator/virtual-time.ts';
import { judge } from '../../judge/examine.ts';
import { Machine, type Request, type StartProgram } from './machine.ts';

export interface Service {
  readonly api: ApiDefinition;
  readonly start: StartProgram;
  /** Whether it stores nothing. Default: false. */
  readonly inMemory?: boolean;
}

export interface ServiceOptions extends RunFlags {
  /** dtest plans and judges as it does in this world. Default: `sim`. */
  readonly world?: 'sim' | 'local';
  /** Changes the plan, as `replay` does. */
  readonly changePlan?: (plan: Plan) => Plan;
  /** What becomes of the control runs from this one on, counted from 1. Default: all run. */
  readonly controls?: { readonly from: number; readonly fate: 'fail' | 'are-stopped' };
  /** When the run itself is interrupted. Default: never. */
  readonly interruptMs?: number;
}

export interface ServiceRun {
  readonly results: Results;
  readonly controlRuns: number;
  /** What the judge has reported before it confirmed it. */
  readonly suspicions: readonly string[];
}

const latencyMs = 2;
const silence: ApiAnswer = { status: 0, body: 'no answer' };

export async function runService(service: Service, options: ServiceOptions): Promise<ServiceRun> {
  const { world = 'sim', changePlan = (plan) => plan, controls, interruptMs, ...flags } = options;
  const parts = await defineParts(service, flags.nodes ?? 1);
  const choices = {
    ...defaultRunOptions,
    seed: 1,
    ...(world === 'sim' && { date: '2027-01-15' }),
    ...flags,
  };
  const plan = changePlan(createPlan(parts, world, choices as typeof defaultRunOptions));
  const suspicions: string[] = [];
  const stop = new AbortController();
  let controlRuns = 0;
  let elapsedNs = 0;
  const execute = async (each: Plan, stopMs?: number): Promise<Execution> => {
    // Real processes differ in every run, and simulated ones only with the seed.
    const label = world === 'sim' ? '' : `run ${controlRuns}`;
    const execution = await executePlan(each, { service, parts, label, stopMs });
    elapsedNs += execution.mainEndNs;
    return execution;
  };
  const repeat = (control: Plan): Promise<Execution> => {
    if (++controlRuns < (controls?.from ?? Infinity)) return execute(control);
    if (controls?.fate === 'are-stopped') stop.abort();
    return Promise.reject(new Error('the machine is out of memory'));
  };
  const { workload, system } = parts;
  const execution = await execute(plan, interruptMs);
  const judged = await judge(execution, {
    plan,
    system,
    checker: workload.checker(plan),
    repeat,
    clock: { ...createSimulation().clock, nowNs: () => elapsedNs },
    onSuspicion: (summary) => void suspicions.push(summary),
    signal: stop.signal,
  });
  const context = { system, workload, nemeses, unsupported: judged.record };
  const results = await evaluateRun(plan, execution, judged.checker, context);
  return { results, controlRuns, suspicions };
}

async function defineParts({ api, inMemory = false }: Service, nodes: number): Promise<Parts> {
  const system = defineSystem({
    name: 'service',
    nodes,
    api,
    inMemory,
    command: 'true',
    ...(nodes > 1 && { port: { client: 8000, peer: 8001 } }),
  });
  return resolveParts('api', await findSystem(system));
}

interface Setting {
  readonly service: Service;
  readonly parts: Parts;
  /** Decides the service's randomness, together with the seed. */
  readonly label: string;
  readonly stopMs: number | undefined;
}

function executePlan(plan: Plan, { service, parts, label, stopMs }: Setting): Promise<Execution> {
  const time = createSimulation();
  const machine = new Machine(service.start, time.clock, rngOf(plan.seed, label));
  const start = ({ nodes }: { nodes: readonly string[] }): Promise<Cluster> =>
    Promise.resolve(createCluster(plan, nodes, machine));
  const world = { name: plan.world, time, start } as unknown as World;
  const connected = { ...parts, system: connectTo(machine, parts.system) };
  const test = createTest(
    { plan, parts: connected, world, keep: false },
    { runId: 'memory', workDir: '' },
  );
  const interruption = new AbortController();
  if (stopMs !== undefined) time.clock.after(stopMs, () => interruption.abort());
  return time.run(() => executeTest(test, noSink, { signal: interruption.signal }));
}

/** All nodes are the same machine, so a fault must hit all of them. */
function createCluster(plan: Plan, nodes: readonly string[], machine: Machine): Cluster {
  const act = (action: () => void) => (): Promise<true> => {
    action();
    return Promise.resolve(true);
  };
  const programs = {
    collectFacts: () => ({}),
    markReady: () => undefined,
    setFaultAlone: () => undefined,
    getClientLog: () => '',
    listEvents: () => [],
    watchStorage: (_, crash) => machine.watchStorage(crash),
    watchPoints: (_, hold) => machine.watchPoints(hold),
  } satisfies Partial<Cluster['programs']>;
  machine.start();
  return {
    world: plan.world,
    facts: {},
    isIsolated: true,
    // The runner accepts an ambush only for a cluster with that method, which this workload never calls.
    ...(plan.world === 'sim' && { programs, beginAmbush: undefined }),
    nodes: nodes.map((id) => ({
      id,
      addresses: {},
      start: act(() => machine.start()),
      stop: act(() => machine.stop()),
      kill: act(() => machine.end()),
      losePower: act(() => machine.losePower()),
      neverFail: () => Promise.resolve(),
      isRunning: () => Promise.resolve(machine.isRunning()),
      incarnations: () => Promise.resolve(machine.listIncarnations()),
      logs: () => Promise.resolve(''),
      async *streamLogs() {
        yield await Promise.resolve('');
      },
    })),
    network: { apply: () => Promise.resolve({}), dropped: () => Promise.resolve(0) },
    [Symbol.asyncDispose]: () => Promise.resolve(),
  } as unknown as Cluster;
}

/** Replaces the sockets of a system's clients. Its description is still read and rendered by the real driver. */
function connectTo(machine: Machine, system: System): System {
  const api = system.driver.api!;
  const connect: ApiDriver['connect'] = ({ id }, { clock, timeoutMs }) => ({
    async send(request) {
      await clock.sleep(latencyMs);
      const { promise, resolve } = Promise.withResolvers<undefined>();
      const cancel = clock.after(timeoutMs, () => resolve(undefined));
      const answer = machine.respond(parseRequest(id, api.format(request)));
      return (await Promise.race([answer, promise]).finally(cancel)) ?? silence;
    },
    [Symbol.dispose]: () => undefined,
  });
  const inspect: System['driver']['inspect'] = ({ id }) =>
    machine.isRunning()
      ? Promise.resolve({ id, role: 'equal', term: 0 })
      : Promise.reject(new Error('down'));
  return { ...system, driver: { ...system.driver, inspect, api: { ...api, connect } } };
}

function parseRequest(node: string, text: string): Request {
  const [, method = '', path = '', ifMatch, body = '{}'] =
    /^(\w+) \/(\S*)(?: \(if-match: (.*?)\))?(?: (.+))?$/su.exec(text) ?? [];
  return { node, method, path: path.split('/'), ifMatch, body: JSON.parse(body) as JsonObject };
}
