// @module-tag gate
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { isLinux } from '../../core/host/platform.ts';
import { isInstalled } from '../../core/testing/programs.ts';
import { createSuiteDirectory } from '../../core/testing/temporary-directory.ts';
import raft from '../../examples/go-raft/kv.system.ts';
import {
  type RunOptions,
  type SystemDefinition,
  defineNemesis,
  defineSystem,
  grpc,
  http,
  program,
  run,
  tcp,
  trySystem,
} from '../../index.ts';
import { simulate } from '../shared/evaluate/simulate.ts';
import { createRunRequest } from './run.ts';
import { parseArguments } from '../../plan/options/arguments.ts';
import { listRunArguments } from '../../plan/command-line.ts';
import { runOptions } from '../../plan/options.ts';

const root = join(import.meta.dirname, '../..');
const cwd = join(root, 'worlds/simulator/go/testing/misbehaving');
const store = createSuiteDirectory();
const defaults = {
  world: 'sim',
  time: '3s',
  nemesis: 'none',
  seed: 1,
  date: '2027-01-15',
  store,
} as const;

function defineStore(behavior: string, fields: Partial<SystemDefinition> = {}) {
  return defineSystem({
    name: 'store',
    go: '.',
    cwd,
    nodes: 1,
    fixedPorts: true,
    command: (node) => [node.program, behavior],
    client: http({ read: 'GET /{key}?id={unique}', write: 'PUT /{key}={value}' }),
    ...fields,
  });
}

type CounterOptions = Partial<SystemDefinition> & { proxies?: number; sparesStore?: boolean };

/** Defines proxies and a store. The store keeps its counter in memory, so a kill loses increments. */
function defineCounter(
  mode: string,
  { proxies = 1, sparesStore = false, ...fields }: CounterOptions,
) {
  return defineSystem({
    name: 'rpc',
    cwd: join(cwd, '../rpc'),
    roles: {
      store: {
        go: './server',
        nodes: 1,
        clients: false,
        faults: !sparesStore,
        command: (node) => [node.program, node.address],
      },
      proxy: {
        go: './proxy',
        nodes: proxies,
        command: (node) => [node.program, node.address, node.roles.store!.address],
      },
    },
    client: program(['go', 'run', './client', mode], ['read', 'increment']),
    ...fields,
  });
}

/** Simulates a plan twice, and expects the same bytes at the same times. */
async function simulateTwice(options: RunOptions) {
  const { plan, parts } = await createRunRequest({ ...defaults, ...options });
  let log = '';
  const onLog = (_: string, text: string) => Promise.resolve(void (log += text));
  const { execution, results } = await simulate(plan, { parts, listener: { onLog } });
  const again = await simulate(plan, { parts, isUnoptimized: true });
  expect(execution.facts.checksum).toMatch(/^\w{8}$/);
  expect(again.execution.facts).toEqual(execution.facts);
  expect([...again.execution.history.events()]).toEqual([...execution.history.events()]);
  return { ...results, log };
}

describe.skipIf(!isLinux() || !isInstalled('go'))('a simulated Go program', () => {
  it.each<[string, SystemDefinition['setup'] & {}]>([
    ['commands', ['sleep 2', 'curl -sS --fail-with-body -X PUT localhost:8080/cluster=7']],
    [
      'a function that sleeps',
      async ([first], { sleep }) => {
        await sleep(2000);
        await first?.request('PUT /cluster=7');
      },
    ],
  ])('starts from `commands`, and is prepared by %s in `setup`', async (_, setup) => {
    const system = defineSystem({
      name: 'store',
      go: '.',
      cwd,
      commands: ['MODE="a b" {program} none'],
      nodePorts: [8080],
      setup,
      ready: async (node) => (await node.request('GET /cluster')) === 7,
      client: http({ read: 'GET /{key}', write: 'PUT /{key}={value}' }),
    });
    const { valid, reason } = await simulateTwice({ system, time: '1s' });
    expect(valid, reason).toBe('valid');
  });

  it.each([
    ['GET /{key} -> value', /read/],
    ['GET /other-{key}', /no node returned the value/],
  ])(
    'try reports the wrong request %s, for which it loads a changed file',
    async (read, problem) => {
      const system = join(store, `${read.length}.system.ts`);
      writeFileSync(
        system,
        `import { defineSystem, http } from 'dtest';
export default defineSystem({
  name: 'store', go: '.', cwd: ${JSON.stringify(cwd)},
  commands: ['{program} none'],
  nodePorts: [8080],
  client: http({
    read: '${read}',
    write: 'PUT /{key}={value}',
  }),
});`,
      );
      const { findings } = await trySystem({ system, world: 'sim' });
      expect(findings.find(({ result }) => result === 'wrong')?.came).toMatch(problem);
    },
  );

  it.each<[string, Partial<SystemDefinition>]>([
    ['http', {}],
    ['lines', { client: tcp({ read: '{key}', write: '{key}={value}' }), ready: 'probe=1 -> /OK/' }],
    [
      'grpc',
      {
        ready: 'Execute {"text": "probe=1"} -> text',
        client: grpc(
          { read: 'Execute {"text": "{key}"} -> text', write: 'Execute {"text": "{key}={value}"}' },
          { proto: 'store.proto', service: 'Store' },
        ),
      },
    ],
  ])('serves a client over %s, which sees that a kill loses its data', async (behavior, fields) => {
    const system = defineStore(behavior, fields);
    expect(await simulateTwice({ system })).toMatchObject({ valid: 'valid' });
    const { reason } = await simulateTwice({ system, nemesis: 'kill', nemesisInterval: '500ms' });
    expect(reason).toContain('not linearizable');
  });

  async function expectRepetition(nemesis: string, line: string | RegExp): Promise<void> {
    const system = { ...raft, cwd: join(root, 'examples/go-raft') };
    const { faults, log } = await simulateTwice({
      system,
      nemesis,
      time: '7s',
      nemesisInterval: '1s',
      rate: 10,
    });
    expect(faults[0]?.effective).toBeGreaterThan(0);
    expect(log).toMatch(line);
  }

  it.each([
    ['partition', 'term 2'],
    ['kill', '[dtest] killed'],
    ['stop', 'exited with code 143'],
    ['ambush:power', '[dtest] lost power (after the sync of /data/raft.jsonl)'],
    ['ambush:pause', /paused \(it [^]*its backlog arrives/],
    ['ambush:stall', / stalls? .*for \d+ ms \(it /],
    ['corrupt', /\/data\S+ has a flipped bit in byte \d+/],
  ])('repeats under %s', expectRepetition);

  it.each([
    ['flaky', 'term 1'],
    ['reset:frequent', 'term 1'],
    ['pause', '[dtest] resumed'],
    ['ambush:kill', '[dtest] killed (it '],
    ['ambush:isolate', 'its backlog arrives'],
    ['wipe', 'its data was wiped'],
    ['power:after-syncing', 'lost power (it synced'],
  ])('repeats under %s', { tags: 'second-tier' }, expectRepetition);

  async function expectSituation(variant: string, situation: string): Promise<void> {
    const { faults } = await simulateTwice({
      system: { ...raft, cwd: join(root, 'examples/go-raft') },
      nemesis: JSON.stringify([{ fault: `ambush:${variant}`, at: '500ms', for: '4s' }]),
      time: '6s',
      rate: 20,
    });
    expect(faults[0]?.effects[situation]).toBeGreaterThan(0);
  }

  it.each([
    ['new-leader', 'isolatedNewLeaders'],
    ['late-acks', 'lateAcks'],
  ])('repeats under ambush:%s, which causes %s', expectSituation);

  it.each([
    ['second-election', 'voterRestarts'],
    ['bare-majority', 'bareMajorities'],
    ['late-votes', 'lateVotes'],
    ['idle-leader', 'idleLeaders'],
    ['paused-leader', 'idleLeaders'],
  ])('repeats under ambush:%s, which causes %s', { tags: 'second-tier' }, expectSituation);

  it.each([
    ['clock:jump', 1],
    ['wall-clock:strobe', 10],
  ])('sees %s', async (nemesis, minSteps) => {
    const { log } = await simulateTwice({
      system: defineStore('clock'),
      nemesis,
      time: '8s',
      nemesisInterval: '2s',
      nemesisIntensity: 'high',
    });
    expect(log.match(/stepped forward/g)?.length).toBeGreaterThanOrEqual(minSteps);
    expect(log).toContain('stepped back');
  });

  it('has its own files, name and address', async () => {
    const { log } = await simulateTwice({ system: defineStore('files') });
    expect(log).toContain('note: original <nil>');
    expect(log).toContain('[10.0.0.1] <nil>');
    expect(log).toContain('[127.0.0.1/8 10.0.0.1/16 ::1/128] <nil>');
    expect(readFileSync(join(cwd, 'note.txt'), 'utf8')).toBe('original');
  });

  it('is prepared by hooks that send requests', async () => {
    const admin = grpc({}, { proto: 'store.proto', service: 'Store' });
    const system = defineStore('http', {
      afterStart: (node) => node.request('PUT /started=1'),
      setup: async ([node]) =>
        node!.request(`PUT /ready=${JSON.stringify(await node!.request('GET /started'))}`),
      async ready(node) {
        expect(await node.request('GET /ready')).toBe(1);
        expect(await node.request('Execute {"text": "ready"} -> text', admin)).toBe('1');
      },
    });
    expect(await simulateTwice({ system })).toMatchObject({ valid: 'valid' });
  });

  it('is invalid after a panic, which has its stack', async () => {
    const { reason, verdict } = await simulateTwice({ system: defineStore('panic') });
    expect(reason).toMatch(/^node crash: n1 exited with code 2 .*panic: planted/);
    expect(JSON.stringify(verdict)).toContain('main.misbehave');
  });

  it('is invalid after a forbidden line in its log', async () => {
    const system = defineStore('complain', { logViolations: ['checksum mismatch'] });
    expect(await simulateTwice({ system })).toMatchObject({ valid: 'invalid' });
  });

  it('cannot erase a forbidden line from a log file', async () => {
    const system = defineStore('log', { logs: ['*.log'], logViolations: ['checksum mismatch'] });
    expect(await simulateTwice({ system })).toMatchObject({ valid: 'invalid' });
  });

  it('starts within the next day, or on the date that is given', async () => {
    const system = defineStore('date');
    const beforeMs = Date.now();
    const { plan } = await createRunRequest({ system, world: 'sim' });
    const startMs = Date.parse(plan.conditions!.clocks.date!);
    expect(startMs).toBeGreaterThan(beforeMs);
    expect(startMs).toBeLessThanOrEqual(Date.now() + 86_400_000);
    expect((await simulateTwice({ system, date: '2031-05-06' })).log).toContain('is 2031-05-06');
    await expect(simulateTwice({ system, date: '2031-02-30' })).rejects.toThrow('expected --date');
  });

  it('can have a program for each role, and a client whose retries are tested too', async () => {
    const define = (mode: string) =>
      defineCounter(mode, {
        setup: async ([node]) => expect(await node!.request('increment')).toBe(1),
      });
    const options = {
      workload: 'counter',
      nemesis: 'reset:frequent',
      nemesisInterval: '1s',
      seed: 2,
    };
    expect(await simulateTwice({ ...options, system: define('once') })).toMatchObject({
      valid: 'valid',
    });
    expect(await simulateTwice({ ...options, system: define('retry') })).toMatchObject({
      valid: 'invalid',
    });
  });

  it('is spared by ambushes if its role has `faults: false`', async () => {
    const { valid, log, exercised } = await simulateTwice({
      system: defineCounter('once', { proxies: 3, sparesStore: true }),
      workload: 'counter',
      nemesis: 'ambush:kill',
      // Only some ambushes kill several nodes at once, so the run needs many.
      nemesisInterval: '250ms',
      time: '30s',
      rate: 20,
    });
    expect(log).toContain('[dtest] killed (it ');
    expect(valid).toBe('valid');
    expect(exercised?.notTried).toContain('faults on the role store (it has `faults: false`)');
    expect(exercised?.notTried.join()).not.toContain('the role proxy');
  });

  it('has no verdict if its failure does not repeat', async () => {
    let calls = 0;
    const system = defineStore('panic', { ready: (node) => node.request(`GET /call-${calls++}`) });
    await expect(run({ ...defaults, system })).rejects.toHaveProperty(
      'cause.message',
      expect.stringContaining('a second run of it differed'),
    );
  });

  it.each([
    ['subprocess', String.raw`a subprocess \(true\)`],
    ['call', 'the system call msgget'],
    ['spin', 'without ever blocking'],
  ])('is refused, with the place, for: %s', async (behavior, cause) => {
    await expect(simulateTwice({ system: defineStore(behavior) })).rejects.toThrow(
      new RegExp(`${cause}.*--world local[^]*main.misbehave`),
    );
  });

  it.each([
    ['proc', 'the file /proc/self/smaps'],
    ['option', 'the socket option SO_PASSCRED'],
    ['ring', 'the system call io_uring_setup'],
  ])('is unknown if it exits at a gap in the simulator: %s', async (behavior, gap) => {
    const { valid, reason } = await run({ ...defaults, system: defineStore(behavior) });
    expect(reason).toContain(`because it lacks ${gap}`);
    expect(valid).toBe('unknown');
  });

  it('is refused if a hook needs a real socket', async () => {
    let connections = 0;
    await using server = createServer((socket) => {
      connections++;
      socket.destroy();
    });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    let request: Promise<unknown> | undefined;
    const ready = () =>
      (request = fetch(`http://127.0.0.1:${(server.address() as AddressInfo).port}`));
    await expect(simulateTwice({ system: defineStore('http', { ready }) })).rejects.toThrow(
      '`ready` needs a real socket',
    );
    await expect(request).rejects.toThrow();
    expect(connections).toBe(0);
  });

  it('gets the requests of a custom fault in virtual time', async () => {
    const overwrite = defineNemesis({
      name: 'overwrite',
      async inject({ nodes: [node], sleep }) {
        await sleep(100);
        return node!.request('PUT /0=987654');
      },
    });
    const system = defineStore('http', { nemeses: [overwrite] });
    const { reason } = await simulateTwice({
      system,
      nemesis: 'overwrite',
      nemesisInterval: '200ms',
      keys: 1,
      readRatio: 0.9,
    });
    expect(reason).toMatch(/not linearizable.*987654/);
  });

  it('has no verdict on a custom fault that waits in real time', async () => {
    const slow = defineNemesis({ name: 'slow', inject: () => new Promise(() => undefined) });
    const system = defineStore('http', { nemeses: [slow] });
    const { valid, reason } = await simulateTwice({
      system,
      nemesis: 'slow',
      nemesisInterval: '1s',
    });
    expect([valid, reason]).toEqual([
      'unknown',
      expect.stringContaining('needs a real socket, timer'),
    ]);
  });

  it('keeps a majority running if it says that it needs one', async () => {
    const listFaults = async (fullRestart: boolean) => {
      const system = defineStore('http', { nodes: 3, fullRestart });
      const options = { ...defaults, system, nemesis: 'power,ambush', time: '10m' };
      const { plan } = await createRunRequest(options);
      return new Set(plan.faults.map(({ kind, variant }) => `${kind}:${variant}`));
    };
    const leftOut = (await listFaults(true)).difference(await listFaults(false));
    expect([...leftOut].sort()).toEqual(['ambush:kill', 'ambush:power', 'power:all']);
  });

  it('gets faults at the pace of its own elections, which its command reproduces', async () => {
    const system = join(root, 'examples/go-raft/kv.system.ts');
    const { plan, parts } = await createRunRequest({
      system,
      world: 'sim',
      swarm: 'wide',
      nemesis: 'all',
      seed: 5,
    });
    expect(plan.electionMs).toBeGreaterThan(100);
    expect(plan.electionMs).toBeLessThan(600);
    expect(plan.nemesisIntervalMs).toBeLessThan(5 * plan.electionMs!);
    const [workload, ...flags] = listRunArguments(plan, parts.system);
    const again = await createRunRequest({ workload, ...parseArguments(runOptions, flags) });
    expect(again.plan).toEqual(plan);
  });
});
