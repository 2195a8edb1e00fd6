import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { createDigest } from '../campaign/digest.ts';
import { applyDiff } from '../../cli/testing/apply-diff.ts';
import { listFaultSpans } from '../../core/faults/fault-spans.ts';
import { isLinux } from '../../core/host/platform.ts';
import { rngOf } from '../../core/math/rng.ts';
import { isInstalled } from '../../core/testing/programs.ts';
import { createSuiteDirectory } from '../../core/testing/temporary-directory.ts';
import { type RunOptions, campaign, run } from '../../index.ts';
import { simulate } from '../shared/evaluate/simulate.ts';
import { createRunRequest } from './run.ts';
import { renderCampaignJunit } from '../../reports/campaign/junit.ts';
import { formatWhole } from '../../reports/document/verbose.ts';
import { createCampaignDocument } from '../../reports/campaign/document.ts';

const store = createSuiteDirectory();
const cwd = join(store, 'program');
const systems = new Map<string, string>();

beforeAll(() => {
  cpSync(join(import.meta.dirname, '../../examples/go-raft'), cwd, { recursive: true });
  cpSync(join(import.meta.dirname, 'testing/planted'), cwd, { recursive: true });
  const tutorial = join(import.meta.dirname, '../../examples/go-raft/README.md');
  applyDiff(cwd, /```diff\n([^]*?)```/.exec(readFileSync(tutorial, 'utf8'))![1]!);
  const main = readFileSync(join(cwd, 'main.go'), 'utf8');
  writeFileSync(
    join(cwd, 'main.go'),
    main.replace('[*id], nil)', '[*id], plant(raft, *id, *directory))'),
  );
});

/** Returns the file of the corrected example with these further fields. A short wait keeps the tests quick. */
function getSystem(fields = 'recoveryTimeoutMs: 35_000'): string {
  const path = systems.get(fields) ?? join(cwd, `${systems.size}.system.mts`);
  systems.set(fields, path);
  const more = `nodes: 3, settings: { defect: 'none' }, env: ({ settings }) => ({ DEFECT: settings.defect }), ${fields}`;
  writeFileSync(
    path,
    readFileSync(join(cwd, 'kv.system.ts'), 'utf8').replace("go: '.'", `go: '.', ${more}`),
  );
  return path;
}

const load = { time: '5s', rate: 30, keys: 2, nemesisInterval: '1500ms' };

async function runWith(defect: string, options: RunOptions = {}) {
  const { plan, parts } = await createRunRequest({
    ...load,
    workload: 'rw',
    system: getSystem(),
    world: 'sim',
    set: { defect },
    nemesis: 'partition:isolate-leader',
    seed: 1,
    ...options,
  });
  const logs: Record<string, string> = {};
  const onLog = (node: string, log: string) => Promise.resolve(void (logs[node] = log));
  const ended = await simulate(plan, { parts, listener: { onLog } });
  const digest = createDigest({ ...ended, history: ended.execution.history }, null);
  return { ...ended.results, digest, logs, history: ended.execution.history };
}

describe.skipIf(!isLinux() || !isInstalled('go'))('a simulated program', () => {
  it.each([
    ['partition', 'its leader', 1],
    ['power', 'each node', 3],
  ])('without a defect has no finding under %s, and is read without %s', async (kind, _, stops) => {
    const nemesis = kind === 'power' ? 'power:one' : 'partition:isolate-leader';
    const { valid, findings, logs, faults } = await runWith('none', { nemesis, seed: 3 });
    expect([valid, findings]).toEqual(['valid', undefined]);
    expect(Object.values(logs).filter((log) => log.includes('[dtest] killed'))).toHaveLength(stops);
    expect(faults.map(({ fault }) => fault)).toEqual([kind]);
  });

  it('has its longest recovery and its waived demands in the summaries of a campaign', async () => {
    const systems = getSystem('fullRestart: false');
    const options = { systems, workloads: 'rw', nemesis: 'partition', seeds: '1..2', workers: 1 };
    const summary = await campaign({ ...load, ...options, store });
    expect(summary.waived).toMatchObject([
      { reason: expect.stringContaining('fullRestart') as string, runs: 2 },
    ]);
    expect(summary.longestRecovery).toMatchObject({ combination: 0 });
    expect(formatWhole(createCampaignDocument(summary))).toMatch(
      /^not tried [^]*whether [^]*^recovered /m,
    );
    for (const file of ['summary.md', 'summary.html'])
      expect(readFileSync(join(summary.path, file), 'utf8')).toMatch(
        /whether the other replicas[^]*recovered\b/,
      );
  });

  it('gets no long wait for an outage if it is invalid already', async () => {
    const options = { system: getSystem('logs: []'), nemesis: 'partition' };
    const { reason, digest } = await runWith('divergence,hang', options);
    expect(reason).toContain('diverged replicas');
    expect(digest.virtualMs).toBeLessThan(200_000);
  });

  it.each([
    ['panic', 'disk:slow', /^node crash: n2 .* panic: the log has a gap/],
    ['assertion', 'disk:slow', /^failed assertion on n2: the log has no gap/],
    ['divergence', 'partition,wall-clock', /^outside assumptions.*diverged replicas/],
    ['hang', 'partition', /after all faults were healed/],
    ['no-writes', 'partition', /^no write succeeded .* leading: true/],
    [
      'deadlock',
      'partition',
      /^n2 hangs at a lock whose holder took it at \S+planted\.go:\d+ .*; that blocks threads in main\.\(\*Raft\)\.\S+ at \S+raft\.go:\d+/,
    ],
    ['stuck-replica', 'partition', /replicas had not caught up \(n2 has applied 0 of/],
  ])('with a %s under %s is invalid', async (defect, nemesis, reason) => {
    const results = await runWith(defect, { nemesis });
    expect(results.reason).toMatch(reason);
    expect(results.findings).toMatchObject([{ status: 'violation', cause: results.digest.kind }]);
  });

  it('is invalid if a node takes no part in elections, which only the loss of another shows', async () => {
    const { valid, reason } = await runWith('no-quorum', { seed: 3 });
    expect(reason).toMatch(/after n[13] alone was stopped/);
    expect(valid).toBe('invalid');
  });

  it('is invalid if it can read but not commit without one node', async () => {
    const { valid, reason } = await runWith('writes-need-all', { seed: 3 });
    expect(reason).toMatch(
      /alone was stopped, the other nodes acknowledged no update .*is missing/,
    );
    expect(valid).toBe('invalid');
  });

  it('is not invalid if it can spare a node only some time after a fault', async () => {
    const { valid, reason } = await runWith('late-voters', { seed: 3 });
    expect(reason).toMatch(/alone was stopped.*survived the same stop later/);
    expect(valid).toBe('unknown');
  });

  it('is invalid if its leader has given up a follower, although a restart of the leader would end that', async () => {
    const system = getSystem("recoveryTimeoutMs: 35_000, leaderReports: { term: 'election' }");
    const nemesis = [{ fault: 'power', leader: 'n1', nodes: ['n2'], at: '1s', for: '500ms' }];
    const { valid, reason } = await runWith('drops-follower', {
      system,
      nemesis,
      nemesisInterval: undefined,
    });
    expect(reason).toMatch(/alone was stopped.*a follower gets no entries/);
    expect(valid).toBe('invalid');
  });

  it('is invalid if the loss of a node causes a deadlock, although a restart would end it', async () => {
    const system = getSystem("recoveryTimeoutMs: 35_000, leaderReports: { term: 'election' }");
    const { valid, reason } = await runWith('failover-deadlock', { system, nemesis: 'disk:slow' });
    expect(reason).toMatch(
      /whose holder took it at \S+planted\.go:\d+ .*; that blocks threads in main\.\S+ at \S+planted\.go:\d+.*alone was stopped/,
    );
    expect(valid).toBe('invalid');
  });

  it('reports a replica that catches up only with further writes', async () => {
    const { valid, findings } = await runWith('idle-lag');
    expect(findings).toMatchObject([
      { status: 'excused', cause: 'a replica did not catch up while the healed cluster was idle' },
    ]);
    expect(valid).toBe('valid');
  });

  it('is invalid if a replica that lags cannot stand in for another', async () => {
    const { valid, reason } = await runWith('no-appends', { seed: 2 });
    expect(reason).toMatch(/^replicas had not caught up \(n2 .* after n[13] alone was stopped/);
    expect(valid).toBe('invalid');
  });

  it("gets an operator's requests in virtual time", async () => {
    const system = getSystem(`transfer: ({ to }) => to.request('POST /campaign'),
      membership: { remove: (node) => node.request('POST /members/remove'), add: (node) => node.request('POST /members/add') }`);
    const transferred = await runWith('none', { system, nemesis: 'transfer' });
    expect(transferred.valid).toBe('valid');
    expect(transferred.faults[0]?.effects.leaderChanges).toBeGreaterThan(0);
    const { logs } = await runWith('none', { system, nemesis: 'membership' });
    expect(Object.values(logs).join()).toMatch(/members\/remove[^]*members\/add/);
  });

  it.each([
    ['mustSurvive: []', ['kill', 'stop, power']],
    ["mustSurvive: ['kill']", ['stop, power']],
  ])('has the faults that `inMemory` turns off named by a campaign: %s', async (more, faults) => {
    const systems = getSystem(`inMemory: true, ${more}`);
    const { obligations = [] } = await campaign({
      ...load,
      systems,
      workloads: 'rw',
      seeds: '1..1',
      store,
    });
    const open = obligations.filter(({ reason }) => reason?.includes('`inMemory`'));
    expect(open.map(({ name }) => name)).toEqual(faults);
  });

  it('with `inMemory` accepts the faults of each seed by name, as its reproduce line has them', async () => {
    const test = { system: getSystem('inMemory: true'), workload: 'rw', world: 'sim' };
    const named = new Set<string>();
    for (let seed = 1; seed <= 20; seed++) {
      const { plan } = await createRunRequest({ ...test, swarm: 'wide', nemesis: 'all', seed });
      named.add(plan.nemesis.join());
    }
    expect(named).toContain('ambush:handover');
    for (const nemesis of named) await createRunRequest({ ...test, nemesis });
    const { logs } = await runWith('none', { ...test, nemesis: 'ambush:handover' });
    expect(Object.values(logs).join()).not.toMatch(/killed|lost power/);
  });

  it('records the attempts of a hook that failed before one succeeded', async () => {
    const system = getSystem(`membership: ((calls) => ({
      remove: (node) => node.request('POST /members/remove'),
      add: (node) => node.request(++calls <= 2 ? 'POST /typo' : 'POST /members/add'),
    }))(0)`);
    const { history } = await runWith('none', { system, nemesis: 'membership' });
    const { reports } = listFaultSpans(history).find(({ name }) => name === 'membership')!;
    expect(reports.active.failedAttempts).toBeUndefined();
    expect(reports.end.failedAttempts?.count).toBe(2);
    expect(reports.end.failedAttempts?.firstError).toMatch(/typo: 404/);
  });

  it('names the error of a hook that never works, also to a campaign', async () => {
    const system = getSystem(`transfer: ({ to }) => to.request('POST /typo')`);
    const { digest, faults } = await runWith('none', { system, nemesis: 'transfer' });
    expect(digest.untried?.['fault transfer']).toMatch(/typo: 404/);
    // The first attempt outlasts the run.
    expect(faults).toMatchObject([{ injected: 0, failed: 1 }]);
  });

  it('shows a forgotten vote to the ambush that provokes it', async () => {
    let reason = '';
    for (let seed = 1; seed <= 30 && !reason.startsWith('two leaders'); seed++)
      ({ reason } = await runWith('forgotten-vote', {
        nemesis: 'ambush:second-election',
        nemesisInterval: '4s',
        time: '10s',
        seed,
      }));
    expect(reason).toMatch(/^two leaders in term/);
  });

  it('may back off for minutes, unless it declares a shorter time', async () => {
    const options = { nemesis: 'partition' };
    expect((await runWith('back-off', { ...options, system: getSystem('logs: []') })).valid).toBe(
      'valid',
    );
    expect((await runWith('back-off', options)).valid).toBe('invalid');
  });

  it('may lose a node if it declares that it needs an operator', async () => {
    const { valid, findings } = await runWith('deadlock', {
      system: getSystem('needsOperator: true'),
    });
    expect(findings).toMatchObject([{ kind: 'outage', status: 'excused' }]);
    expect(valid).toBe('valid');
  });

  it('must recover in time, even if the loss of one node is excused', async () => {
    const system = getSystem('needsOperator: true, recoveryTimeoutMs: 3000');
    const { valid, reason } = await runWith('stuck-replica,late-writes', {
      system,
      nemesis: 'partition',
    });
    expect(reason).toMatch(/the recovery took at least .* allows 3 s/);
    expect(valid).toBe('unknown');
  });

  it('never passes with a planted defect under random faults, unless a call had failed in that process', async () => {
    const faults = ['partition', 'pause', 'kill', 'clock', 'wall-clock', 'disk:slow', 'disk:full'];
    const defects = ['panic', 'assertion', 'divergence', 'two-leaders'];
    const seen = new Set<string>();
    for (let seed = 1; seed <= 30 && (seed <= 8 || seen.size < defects.length); seed++) {
      // Under some faults, the node never gets as far as its defect.
      const defect = defects.find((each) => !seen.has(each)) ?? defects[seed % defects.length]!;
      const nemesis = rngOf(seed, 'faults')
        .shuffle(faults)
        .slice(0, 1 + (seed % 3))
        .join();
      const { exitCode, digest, logs } = await runWith(defect, { nemesis, seed });
      const processes = logs.n2!.split('[dtest] started');
      const planted = processes.find((each) => each.includes('| planted'));
      if (planted === undefined || /injected error[^]*\| planted/.test(planted)) continue;
      // The state of a process that was killed may never have been seen beside another node's.
      if (defect === 'divergence' && /kill|full/.test(nemesis)) continue;
      seen.add(defect);
      expect(exitCode, `${defect} under ${nemesis}`).not.toBe(0);
      expect(digest.outcome === 'invalid' || digest.gap !== undefined).toBe(true);
    }
    expect(seen).toEqual(new Set(defects));
  });

  it('has its excused crashes counted and named by a campaign, and in the reports of a run', async () => {
    const summary = await campaign({
      ...load,
      systems: getSystem(),
      workloads: 'rw',
      nemesis: 'disk:sync-error',
      seeds: '1..2',
      store,
      workers: 1,
    });
    expect(summary.reason).toMatch(/^no failure /);
    const { reason, seed } = summary.otherFindings![0]!.examples[0]!;
    expect(reason).toMatch(/excused because .* failed with EIO in this process/);
    expect(renderCampaignJunit(summary)).toContain('excused because');
    const options = { workload: 'rw', world: 'sim', nemesis: 'disk:sync-error', seed, store };
    const saved = await run({ ...load, ...options, system: getSystem() });
    for (const file of ['junit.xml', 'summary.md', 'report.html'])
      expect(readFileSync(join(saved.path, file), 'utf8')).toContain('excused because');
  });
});
