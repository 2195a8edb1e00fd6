// Campaigns whose results are written by hand, so that each rule can be tested without a simulation.
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, describe, expect, it } from 'vitest';
import { readPackageJson } from '../../../core/host/package-root.ts';
import { createWorkspace } from '../../../cli/testing/workspace.ts';
import type { CampaignSummary } from '../../../core/run/campaign-summary.ts';

const { directory, dtest, json, read, write } = createWorkspace();
beforeEach(() => rmSync(join(directory, 'dtest-bugs'), { recursive: true, force: true }));

const failure = 'linearizable register';
const stale = { identity: { failure, anomaly: 'stale read', after: 'no-fault' }, title: 'stale' };
const vague = { identity: { ...stale.identity, after: 'unlinked' }, title: 'vague' };
const lost = {
  identity: { failure, anomaly: 'lost write', after: 'power loss', file: '/data/<log>' },
  title: 'lost <log>',
};
const passed = { outcome: 'valid', ok: 9, fail: 0, info: 0, faults: {}, virtualMs: 5, events: 5 };
const failed = (...bugs: object[]) => ({ ...passed, outcome: 'invalid', kind: failure, bugs });
const repeat = (count: number, digest: object) => Array.from({ length: count }, () => digest);
const flags = { swarm: 'wide' };

let campaigns = 0;
function saveCampaign(digests: readonly object[], words = ['--swarm', 'wide']): string {
  const path = `parts/${campaigns++}`;
  const plan = {
    schema: 1,
    dtest: readPackageJson().version,
    command: 'dtest campaign',
    seeds: `1..${digests.length}`,
    combinations: [{ workload: 'register', words }],
  };
  const lines = digests.map((digest, at) => ({
    combination: 0,
    seed: at + 1,
    wallMs: 1,
    ...digest,
  }));
  write(`${path}/campaign.json`, JSON.stringify(plan));
  write(`${path}/results.jsonl`, lines.map((line) => `${JSON.stringify(line)}\n`).join(''));
  return path;
}

const summarize = (digests: readonly object[], words?: string[]) =>
  json<CampaignSummary>('merge --junit junit.xml', saveCampaign(digests, words));

function remember(bug: typeof stale, fields: object = {}, name = bug.identity.anomaly): string {
  const plan = { workload: 'register', flags, failures: 5, times: 50 };
  const file = { schema: 1, ...bug, status: 'known', system: 'raft', plan, campaigns: [plan] };
  return write(`dtest-bugs/${name}.json`, JSON.stringify({ ...file, ...fields }));
}

const listBugs = ({ bugs }: CampaignSummary) =>
  bugs.map(({ status, title, count }) => `${status} ${title} ${count}`);

it('failures of one checker are as many bugs as they have causes, also within one run', async () => {
  const summary = await summarize([failed(stale), failed(lost, stale), failed(lost), passed]);
  expect(summary.reason).toBe('2 bugs in 3 of 4 runs');
  expect(listBugs(summary)).toEqual(['new stale 2', 'new lost <log> 2']);
  expect(summary.failures).toHaveLength(1);
  expect(read(summary.path, 'summary.html')).toContain('lost &#60;log&#62;');
});

const wrongAfter = (...faultClasses: string[]) => ({
  identity: { failure: 'wrong result' },
  title: `wrong after ${faultClasses.join()}`,
  isApproximate: true,
  faultClasses,
});

it('all approximate wrong results are one entry, which needs what all of them had', async () => {
  const both = wrongAfter('restart', 'cut-or-pause');
  const summary = await summarize([failed(both), failed(wrongAfter('restart', 'lost-writes'))]);
  expect(summary.bugs).toMatchObject([
    { count: 2, isApproximate: true, faultClasses: ['restart'] },
  ]);
  expect(read(summary.path, 'summary.md')).toContain('may be several bugs');
});

it('an approximate entry shows three runs that differ, in whatever order they have finished', async () => {
  const classes = [[], [], ['restart'], ['restart'], ['cut-or-pause'], ['lost-writes']];
  const digests = classes.map((each, at) => ({ ...failed(wrongAfter(...each)), seed: at + 1 }));
  for (const finished of [digests, digests.toReversed()]) {
    const { bugs } = await summarize(finished);
    expect(bugs).toMatchObject([
      { example: { seed: 1 }, otherExamples: [{ seed: 3 }, { seed: 5 }] },
    ]);
  }
});

it('the terminal names a run that differs from the example only in its cause', async () => {
  const linkedTo = (link: string) =>
    failed({ ...wrongAfter('restart'), symptom: { failure, link } });
  const campaign = saveCampaign(['unlinked', 'unlinked', 'failed-over'].map(linkedTo));
  expect((await dtest('merge', campaign)).stdout).toContain(
    'may be several bugs; compare seed 3\n',
  );
});

it('the faults of a run that is not the example come with its seed', async () => {
  const after = (...faults: string[]) => failed({ ...wrongAfter(), faults });
  const campaign = saveCampaign([after('kill:one', 'pause:one'), after('pause:one')]);
  write(
    `${campaign}/saved.jsonl`,
    `${JSON.stringify({ combination: 0, seed: 1, path: 'first' })}\n`,
  );
  const { stdout } = await dtest('merge', campaign);
  expect(stdout).toMatch(/^seen +in seed 1:/mu);
  expect(stdout).toContain('its mildest run, seed 2, had only pause:one before it');
});

describe('a known approximate bug', () => {
  const rememberWrong = (fields: object, name = 'wrong') =>
    remember(stale, { schema: 2, identity: wrongAfter().identity, title: name, ...fields }, name);

  it('covers only runs that had what it needs, and the headline says what that cannot show', async () => {
    rememberWrong({ needs: ['restart'] });
    const covered = [failed(wrongAfter('restart')), failed(wrongAfter('restart', 'lost-writes'))];
    expect(await summarize([...covered, ...repeat(8, passed)])).toMatchObject({
      valid: 'valid',
      reason: expect.stringMatching(/2 failed runs .* another bug could be among them/u) as string,
    });
    const summary = await summarize([...covered, failed(wrongAfter('cut-or-pause'))]);
    expect(listBugs(summary)).toEqual(['new wrong after cut-or-pause 1', 'known wrong 2']);
  });

  it('with a log line covers only runs with that line', async () => {
    rememberWrong({ logLine: 'second vote', needs: ['restart'] });
    const logged = failed({ ...wrongAfter(), logLines: ['second vote'] });
    expect((await summarize([logged, passed])).reason).toBe(
      'no new bug in 1 run; 1 more proved too little; also 1 known bug',
    );
    expect((await summarize([logged, failed(wrongAfter('restart'))])).valid).toBe('invalid');
  });

  it('does not hide the return of a fixed bug that has its log line', async () => {
    rememberWrong({ needs: [] });
    rememberWrong({ status: 'fixed', logLine: 'second vote' }, 'vote');
    const summary = await summarize([failed({ ...wrongAfter(), logLines: ['second vote'] })]);
    expect(listBugs(summary)).toEqual(['returned vote 1', 'known wrong 0']);
  });

  it.each(['open', 'fixed'])('that is %s and needs no fault claims no failure', async (status) => {
    rememberWrong({ status, needs: [] });
    const summary = await summarize([failed(wrongAfter('restart')), passed]);
    expect([summary.exitCode, ...listBugs(summary)]).toEqual([
      1,
      'new wrong after restart 1',
      `${status} wrong 0`,
    ]);
  });

  it('keeps a regression test for each plan, also beside a known bug with its symptom', async () => {
    const planWith = (nemesis: string) => ({
      workload: 'register',
      flags: { nemesis },
      failures: 5,
      times: 9,
    });
    rememberWrong({ needs: ['restart'], plan: planWith('power') }, 'known');
    for (const name of ['kill', 'stop'])
      rememberWrong({ status: 'fixed', needs: ['restart'], plan: planWith(name) }, name);
    const { bugs } = await summarize([passed]);
    expect(bugs.map(({ title, regression }) => [title, regression !== undefined])).toEqual([
      ['known', false],
      ['kill', true],
      ['stop', true],
    ]);
  });

  it('of 0.4.0 covers only the identity that it had then', async () => {
    remember(stale);
    const failAs = ({ identity }: typeof stale) =>
      failed({ ...wrongAfter(), formerIdentity: identity });
    expect((await summarize([failAs(vague), passed])).reason).toContain('could be among them');
    expect((await summarize([failAs(lost), passed])).valid).toBe('invalid');
  });
});

describe('a doubt', () => {
  const doubt = { identity: { failure: 'aborted', judgment: 'doubt' }, title: 'doubt' };
  const doubted = {
    ...passed,
    outcome: 'unknown',
    gap: 'incomplete-run',
    kind: 'aborted',
    doubts: [doubt],
  };
  const rememberDoubt = () => remember(stale, { schema: 2, ...doubt });

  it('leaves a campaign unknown until it is remembered', async () => {
    expect(await summarize([doubted])).toMatchObject({
      valid: 'unknown',
      bugs: [],
      doubts: [doubt],
    });
    rememberDoubt();
    expect(await summarize([doubted])).toMatchObject({ valid: 'valid', bugs: [{ count: 1 }] });
    expect(read('junit.xml')).not.toContain('<failure');
  });

  it('that is known hides neither another doubt nor a violation in the same place', async () => {
    rememberDoubt();
    const otherFindings = [{ status: 'doubt', kind: 'unread keys', reason: 'r' }];
    expect((await summarize([{ ...doubted, otherFindings }])).reason).toContain('unread keys');
    const crash = { identity: { failure: 'aborted' }, title: 'crash' };
    expect((await summarize([failed(crash)])).valid).toBe('invalid');
  });
});

it('a crash without a stack is unknown if it may be a known one, and new otherwise', async () => {
  remember(stale, { schema: 2, identity: { failure: 'a bus error in load' } });
  const crash = (unreadSignal: string) =>
    failed({ identity: { failure: 'exit' }, title: 'exit', unreadSignal });
  expect(await summarize([crash('a bus error'), passed])).toMatchObject({
    valid: 'unknown',
    reason: expect.stringContaining('install GDB') as string,
  });
  expect((await summarize([crash('a trap'), passed])).valid).toBe('invalid');
});

it('the example of a bug is the run with the fewest kinds of faults', async () => {
  const { bugs } = await summarize([
    { ...failed({ ...lost, faults: ['disk:full', 'power:all'] }), toViolation: 1 },
    { ...failed({ ...lost, faults: ['power:all', 'power:one'] }), toViolation: 99 },
  ]);
  expect(bugs).toMatchObject([{ needs: ['power:all', 'power:one'], example: { seed: 2 } }]);
});

describe('a known bug', () => {
  it('is reported, and fails neither the campaign nor its JUnit report', async () => {
    remember(stale, { note: 'issue 12' });
    const summary = await summarize([failed(stale), failed(vague), ...repeat(8, passed)]);
    expect(summary).toMatchObject({ valid: 'valid', exitCode: 0, bugs: [{ note: 'issue 12' }] });
    expect(listBugs(summary)).toEqual(['known stale 2']);
    expect(read('junit.xml')).not.toContain('<failure');
  });

  it.each([
    ['another bug in the same run', failed(stale, lost), 'invalid'],
    ['a failure without a cause', failed(), 'invalid'],
    [
      'a doubt',
      { ...failed(stale), otherFindings: [{ status: 'doubt', kind: 'k', reason: 'r' }] },
      'unknown',
    ],
  ])('does not hide %s', async (_, digest, valid) => {
    remember(stale);
    expect((await summarize([digest, passed])).valid).toBe(valid);
  });

  const crash = { identity: { failure: 'panic: no log' }, title: 'crash' };
  const inFull = { isCheckedInFull: true };
  it.each([
    ['a wrong result', stale, inFull, 'unknown'],
    ['a crash that ends the run', crash, {}, 'unknown'],
    ['a crash after which the run goes on', crash, inFull, 'valid'],
  ])('spoils its runs unless they could show another: %s', async (_, bug, fields, valid) => {
    remember(stale, { ...bug, campaigns: [] });
    const run = { ...failed(bug), ...fields };
    const summary = await summarize([run, run, passed]);
    expect(summary.valid).toBe(valid);
    expect(summary.reason.includes('may have hidden another in 2')).toBe(valid === 'unknown');
    expect((await summarize([run, passed])).valid).toBe('valid');
  });

  it('is no pass if it shows in every run', async () => {
    remember(stale, { ...crash, campaigns: [] });
    const run = { ...failed(crash), ...inFull };
    const summary = await summarize([run, run]);
    expect(summary.valid).toBe('unknown');
    expect(summary.reason).toContain('a known bug showed in every run');
  });

  it('does not hide a more precise one', async () => {
    remember(vague);
    expect(listBugs(await summarize([failed(stale), passed]))).toEqual([
      'new stale 1',
      'known vague 0',
    ]);
  });

  it('is a new bug under other settings, and in another system', async () => {
    remember(stale, { settings: { reads: 'local' } });
    const check = async (...words: string[]) =>
      (await summarize([failed(stale), passed], words)).valid;
    expect(await check('--reads', 'local')).toBe('valid');
    expect(await check('--set', 'reads=local', '--set', 'preVote=on')).toBe('valid');
    expect(await check()).toBe('invalid');
    expect(await check('--reads', 'local', '--system', 'paxos')).toBe('invalid');
  });

  it('fails the campaign if it has become clearly more frequent with the same flags', async () => {
    remember(stale);
    const digests = [...repeat(25, failed(stale)), ...repeat(25, passed)];
    const summary = await summarize(digests);
    expect(summary).toMatchObject({ exitCode: 1, bugs: [{ status: 'more-frequent' }] });
    expect(summary.reason).toContain('from 5 of 50 runs to 25 of 50');
    expect(read('junit.xml')).toContain('<failure');
    const other = await dtest('merge', saveCampaign(digests, ['--rate', '99']));
    expect([other.exitCode, other.stdout]).toEqual([0, expect.stringContaining('not compared')]);
  });

  it('has disappeared only if chance does not explain its absence', async () => {
    remember(stale);
    expect(listBugs(await summarize(repeat(10, passed)))).toEqual(['known stale 0']);
    expect(listBugs(await summarize(repeat(80, passed)))).toEqual(['gone stale 0']);
  });
});

describe('a fixed bug', () => {
  it('fails the campaign in which it returns, also if another file calls it known', async () => {
    remember(stale, {}, 'a');
    remember(stale, { status: 'fixed' }, 'b');
    const summary = await summarize([failed(stale), passed]);
    expect([summary.exitCode, ...listBugs(summary)]).toEqual([1, 'returned stale 1']);
  });

  it('is reported as not tested if no combination has its settings', async () => {
    remember(stale, { status: 'fixed', settings: { preVote: 'off' } });
    const summary = await summarize([passed]);
    expect(summary).toMatchObject({ valid: 'valid', bugs: [{ settings: { preVote: 'off' } }] });
    expect(summary.reason).toContain('1 fixed bug not tested');
    expect(summary.bugs[0]?.notTested).toContain('other settings');
    expect(read('junit.xml')).toMatch(/<skipped[^>]*fixed: not tested/u);
    expect(read(summary.path, 'summary.md')).toContain('other settings');
  });

  it('leaves a campaign unknown until its regression test has run', async () => {
    remember(stale, { status: 'fixed' });
    const summary = await summarize([passed]);
    expect(summary).toMatchObject({
      valid: 'unknown',
      reason: expect.stringContaining('did not finish') as string,
    });
  });
});

describe('a bug file', () => {
  it('may have a byte order mark and Windows line endings, and other files beside it', async () => {
    const path = join(directory, remember(stale));
    const text = JSON.stringify(JSON.parse(readFileSync(path, 'utf8')), null, 2);
    writeFileSync(path, `\uFEFF${text.replaceAll('\n', '\r\n')}`);
    write('dtest-bugs/README.md', 'Our bugs');
    write('dtest-bugs/._stale.json', '\0');
    mkdirSync(join(directory, 'dtest-bugs/old'));
    expect((await summarize([failed(stale), passed])).valid).toBe('valid');
  });

  it('is applied in a subdirectory, and any that is not applied is listed', async () => {
    remember(stale, {}, 'open/stale');
    remember(stale, {}, 'twin');
    remember(lost, { system: 'paxos' }, 'of-paxos');
    remember(lost, { settings: { reads: 'local' } }, 'local');
    write('dtest-bugs/lost.json.bak', '{}');
    const summary = await summarize([failed(stale), passed]);
    expect(summary).toMatchObject({
      valid: 'valid',
      bugs: [{ file: 'dtest-bugs/open/stale.json' }],
    });
    expect(summary.reason).toContain('4 files in dtest-bugs/ not tested');
    for (const name of ['twin.json', 'of-paxos.json', 'local.json', 'lost.json.bak'])
      expect(summary.problems.join()).toContain(`dtest-bugs/${name}`);
  });

  it.each(['./renamed.system.ts', 'retired'])(
    'of the missing system %s prevents a pass',
    async (system) => {
      remember(stale, { system });
      expect(await summarize([passed])).toMatchObject({
        valid: 'unknown',
        reason: expect.stringMatching(/stale read\.json .* field "system"/u) as string,
      });
    },
  );

  const plan = { workload: 'register', failures: 1, times: 2 };
  it.each([
    [{ status: 'closed' }, '"known" or "fixed"'],
    [{ schema: 4 }, 'newer dtest'],
    [{ needs: ['reboot'] }, 'reboot'],
    [{ logLine: ' ' }, 'log line'],
    [{ notes: '' }, 'notes'],
    [{ identity: { failure, node: 'n1' } }, 'node'],
    [{ plan: { ...plan, flags, failures: 3 } }, 'no more failures than times'],
    [{ plan: { ...plan, flags, failures: 0 } }, 'at least one failure'],
    [{ plan: { ...plan, flags: { 'nemesis-file': './faults.ts' } } }, 'no flag "nemesis-file"'],
    [{ plan: { ...plan, flags: { rate: 'fast' } } }, '--rate'],
  ])('with %j is refused, and not ignored', async (fields, message) => {
    remember(stale, fields);
    const { exitCode, stderr } = await dtest('merge', saveCampaign([passed]));
    expect(exitCode).toBe(254);
    expect(stderr).toContain('stale read.json');
    expect(stderr).toContain(message);
  });

  it.each([
    ['maelstrom:touch marker', 'runs no command'],
    ['./script.mjs', 'name the file with --system'],
  ])('does not run %s', async (system, message) => {
    write('script.mjs', "import fs from 'node:fs'; fs.writeFileSync('marker', '');");
    const { exitCode, stderr } = await dtest('replay', remember(stale, { system }));
    expect([exitCode, stderr]).toEqual([254, expect.stringContaining(message)]);
    expect(() => read('marker')).toThrow('ENOENT');
  });
});
