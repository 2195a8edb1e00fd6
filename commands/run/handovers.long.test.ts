import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { applyDiff } from '../../cli/testing/apply-diff.ts';
import { decodeFaults } from '../../core/faults/fault-spans.ts';
import { isEchoClient } from '../../core/history/echo-reads.ts';
import { isFaultEvent } from '../../core/history/event.ts';
import { operationsOf } from '../../core/history/history.ts';
import { isLinux } from '../../core/host/platform.ts';
import { isInstalled } from '../../core/testing/programs.ts';
import { createSuiteDirectory } from '../../core/testing/temporary-directory.ts';
import raft from '../../examples/go-raft/kv.system.ts';
import type { RunOptions, SystemDefinition } from '../../index.ts';
import { createExplicitPlan } from '../../runner/schedule/explicit-plan.ts';
import { simulate } from '../shared/evaluate/simulate.ts';
import { createRunRequest } from './run.ts';
import { signatures } from '../../core/verdict/signatures.ts';

const root = join(import.meta.dirname, '../..');
const cwd = join(createSuiteDirectory(), 'program');

type Declarations = Pick<SystemDefinition, 'fullRestart' | 'leaderReports' | 'roles'>;

function replaceInFile(name: string, text: string, replacement: string): void {
  const path = join(cwd, name);
  writeFileSync(path, readFileSync(path, 'utf8').replace(text, replacement));
}

beforeAll(() => {
  cpSync(join(root, 'examples/go-raft'), cwd, { recursive: true });
  cpSync(join(import.meta.dirname, 'testing/handovers'), cwd, { recursive: true });
  const tutorial = readFileSync(join(root, 'examples/go-raft/README.md'), 'utf8');
  applyDiff(cwd, /```diff\n([^]*?)```/.exec(tutorial)![1]!);
  replaceInFile('main.go', '[*id], nil)', '[*id], plant(raft))');
  replaceInFile('storage.go', 'check(s.file.Sync())', 'syncLog(s.file)');
  replaceInFile('storage.go', 'saveState() {', 'saveState() {\n\tsaveVote(s)');
});

/** Runs the corrected example with a defect. A short wait keeps the tests quick. */
async function runWith(defect: string, fields: Declarations, options: RunOptions = {}) {
  const env = { DEFECT: defect };
  const { plan, parts } = await createRunRequest({
    workload: 'rw',
    system: { ...raft, cwd, env, recoveryTimeoutMs: 35_000, ...fields },
    world: 'sim',
    ...(fields.roles === undefined && { nodes: 3 }),
    nemesis: 'ambush:handover',
    nemesisInterval: '2s',
    time: '8s',
    rate: 30,
    readRatio: 0.1,
    timeout: '600ms',
    concurrency: 15,
    date: '2027-01-15',
    seed: 1,
    ...options,
  });
  const { execution, results } = await simulate(plan, { parts });
  const faults = decodeFaults([...execution.history.events()].filter(isFaultEvent));
  const steps = faults.flatMap(({ reports }) => reports.end.steps ?? []);
  return { plan, parts, execution, results, steps };
}

function defineCluster(name: string): NonNullable<Declarations['roles']>[string] {
  return {
    nodes: 3,
    kind: 'quorum',
    leader: 'GET /status -> leader, term',
    command: ({ program, id, nodes, dataDir }) => {
      const own = nodes.filter(({ role }) => role === name);
      const index = own.findIndex((node) => node.id === id);
      const addresses = own.map(({ address }) => address).join();
      return [program, `-id=${index}`, `-nodes=${addresses}`, `-data=${dataDir}`];
    },
  };
}

/** The seeds differ with the release of Go, so a test takes the first one that has a finding. */
async function findFailure(defect: string, fields: Declarations = {}) {
  for (let seed = 1; seed <= 20; seed++) {
    const run = await runWith(defect, fields, { seed });
    if (run.results.valid !== 'valid' || run.results.findings !== undefined) return run;
  }
  throw new Error(`expected one of 20 seeds to find ${defect}`);
}

describe.skipIf(!isLinux() || !isInstalled('go'))('ambush:handover', () => {
  it.each([3, 5])(
    'passes a correct program on %d nodes, and measures no echo read',
    async (nodes) => {
      const { plan, execution, results, steps } = await runWith('none', {}, { nodes });
      expect([results.valid, results.findings]).toEqual(['valid', undefined]);
      expect(results.faults[0]?.effects.handovers).toBeGreaterThan(2);
      expect(
        steps
          .filter(({ afterMs }) => afterMs === steps[0]?.afterMs)
          .filter(({ action }) => action === 'isolate'),
      ).toHaveLength((nodes - 1) / 2);

      const sent = operationsOf(execution.history).filter(
        ({ invoke }) => invoke.stage === undefined,
      );
      const echoes = sent.filter(({ invoke }) => isEchoClient(invoke.process, plan));
      expect(new Set(echoes.map(({ invoke }) => invoke.op))).toEqual(new Set(['read']));
      expect(new Set(echoes.map(({ invoke }) => invoke.node)).size).toBe(nodes);
      const { ok, fail, info } = results.stats.counts;
      expect(ok + fail + info).toBe(sent.length - echoes.length);
    },
  );

  it('restarts no node of a system with `fullRestart: false`', async () => {
    const { steps } = await runWith('none', { fullRestart: false }, { seed: 2 });
    const actions = new Set(steps.map(({ action }) => action));
    expect(actions).toContain('isolate');
    expect(actions.isDisjointFrom(new Set(['kill', 'power']))).toBe(true);
  });

  it('keeps to the role that allows faults', async () => {
    const spared = {
      ...defineCluster('spared'),
      clients: false,
      faults: false,
    };
    const { results, steps } = await runWith('none', {
      roles: { spared, store: defineCluster('store') },
    });
    expect([results.valid, results.findings]).toEqual(['valid', undefined]);
    expect(new Set(steps.flatMap(({ node }) => node ?? []))).toEqual(new Set(['n4', 'n5', 'n6']));
  });

  it('finds an acknowledgment before its sync, and the recorded operations and faults find it again', async () => {
    const { plan, parts, execution, results } = await findFailure('early-ack');
    expect(results.valid).toBe('invalid');
    const explicit = createExplicitPlan({ ...execution, plan });
    expect(explicit.losses).toEqual([]);
    expect((await simulate(explicit.plan, { parts })).results.valid).toBe('invalid');
  });

  it('finds a defect that needs a crash during an election', async () => {
    const { results } = await findFailure('leftover-file');
    expect(results.valid).toBe('invalid');
    expect(results.findings?.[0]?.summary).toContain('raft.jsonl.vote.tmp: file exists');
  });

  it('ends although the listed operations are over before its last fault', async () => {
    const { plan, parts, execution } = await runWith('none', {}, { nemesisInterval: '1s' });
    const explicit = createExplicitPlan({ ...execution, plan }).plan;
    const operations = explicit.operations?.filter(({ atNs }) => atNs < 1.5e9) ?? [];
    const again = await simulate({ ...explicit, operations }, { parts });
    expect(explicit.faults.length).toBeGreaterThan(1);
    expect(again.results.faults[0]?.injected).toBe(explicit.faults.length);
  });

  it('reports a majority that serves only after a restart', async () => {
    const { results } = await findFailure('waits-for-n1');
    expect(results.valid).toBe('invalid');
    expect(results.findings).toMatchObject([{ kind: 'outage', status: 'violation' }]);
    expect(results.causes).toMatchObject([{ link: { relation: 'handed-over' } }]);
    expect(results.findings?.[0]?.summary).toMatch(
      /^with n1 cut off, n2 and n3 were running and connected, but acknowledged no update .*PUT.*waiting for n1.*restarted them$/,
    );
  });

  it('demands that also beside a role with which the quorum never talks', async () => {
    const other = { ...defineCluster('other'), clients: false, faults: false };
    const roles = { store: defineCluster('store'), other };
    const { results } = await findFailure('waits-for-n1', { roles });
    expect(results.findings).toMatchObject([
      { cause: signatures.stalledQuorum, status: 'violation' },
    ]);
  });

  it.each([
    ['declares elections', {}],
    ['has served after an earlier handover', { leaderReports: {} }],
  ])(
    'neither blames nor passes a system that %s if it may need the node outside',
    async (_, fields) => {
      const { results } = await findFailure('needs-n1', fields);
      expect(results).toMatchObject({
        valid: 'unknown',
        findings: [{ kind: 'outage', status: 'doubt' }],
      });
    },
  );
});

describe.skipIf(!isLinux() || !isInstalled('go'))(
  'a cluster that replaces only a killed leader',
  () => {
    const options = { nemesisInterval: '1s', time: '2s', concurrency: 3 };

    it('is a doubt if the run has partitions', async () => {
      const { results } = await runWith(
        'needs-refusal',
        {},
        { ...options, nemesis: 'partition:isolate-leader' },
      );
      expect(results.findings).toMatchObject([
        { cause: signatures.isolatedLeaderKept, status: 'doubt' },
      ]);
      expect(results.reason).toMatch(/no new one 3\d s after n\d was cut off/);
    });

    it('has that demand waived if the run has none', async () => {
      const { results } = await runWith(
        'needs-refusal',
        {},
        { ...options, nemesis: 'kill:leader' },
      );
      expect([results.valid, results.findings]).toEqual(['valid', undefined]);
      expect(results.exercised?.waived).toMatchObject([{ remedy: 'add partition to --nemesis' }]);
    });

    it('has no finding once it is fixed, although the plan has the old measurement', async () => {
      const { plan, parts } = await runWith(
        'none',
        {},
        { ...options, nemesis: 'partition:isolate-leader' },
      );
      const measuredFailover = { outcome: 'only-if-killed' } as const;
      const { results } = await simulate({ ...plan, measuredFailover }, { parts });
      expect([results.valid, results.findings]).toEqual(['valid', undefined]);
    });
  },
);
