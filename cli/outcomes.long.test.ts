// Ends each command that has `--junit` in each way, and compares all its outputs.
import { hash } from 'node:crypto';
import { existsSync, rmSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { execa } from 'execa';
import { afterEach, describe, expect, it, vi } from 'vitest';
import type { Bench } from '../core/run/bench.ts';
import { eventually } from '../core/testing/eventually.ts';
import { type Status, exitCodes } from '../core/verdict/exit-codes.ts';
import { commands } from './commands.ts';
import { describeResult } from './serve/server/describe-result.ts';
import type { OutcomeJson } from './shared/ci/publisher.ts';
import { expectFits } from './shared/ci/testing/schemas.ts';
import type { CommandOutput } from './testing/in-process.ts';
import { bin } from './testing/installation.ts';
import { createWorkspace } from './testing/workspace.ts';

const { directory, dtest, read, write } = createWorkspace({ hasReports: false });
afterEach(() => vi.unstubAllEnvs());

/** It is outside the project, because a node writes to a copy of that. */
const marker = join(createWorkspace().directory, 'under-load');
const service = [process.execPath, join(import.meta.dirname, 'testing/switchable-service.ts')];

/** Writes a system file whose service shows its mode from the given request on. `code` runs when the file is loaded, and may define `client`. */
function createSystem(mode: string, underLoadAt = 40, code = ''): string {
  const env = { MODE: mode, MARKER: marker, UNDER_LOAD_AT: underLoadAt };
  return `./${write(
    `${mode}-${underLoadAt}-${hash('md5', code)}/system.mjs`,
    `import { defineSystem, http } from 'dtest';
${code}
export default defineSystem({
  name: 'store',
  roles: { web: { nodes: 1, command: ${JSON.stringify(service)}, env: ({ port }) => ({ ...${JSON.stringify(env)}, PORT: port }) } },
  client: typeof client === 'object' ? client : http({ read: 'GET /{key} -> value', write: 'PUT /{key}/{value}' }),
  logViolations: ['corrupt'],
  logs: ${JSON.stringify(mode === 'missing-log' ? ['absent.log'] : [])},
});
export const scenarios = {
  async store({ web }) {
    await web.request('PUT /a/1');
    await web.request('GET /a');
    if (${mode === 'announcing'}) await new Promise(() => {});
  },
};`,
  )}`;
}

const load = '--world local --rate 100 --concurrency 2 --keys 2 --timeout 30s';
const run = (mode: string, time = '1s') =>
  `run rw --system ${createSystem(mode)} ${load} --nemesis none --seed 1 --time ${time}`;
const campaign = (mode: string, time = '1s') =>
  `campaign --systems ${createSystem(mode)} --workloads rw ${load} --nemesis none --seeds 1 --time ${time}`;
const bench = (mode: string, time = '1s') =>
  `bench ${createSystem(mode)} --world local -c 2 --keys 2 --pinning off --rounds 1 --time ${time}`;

const savedPaths = new Map<string, Promise<string>>();

/** Runs a command line once, and resolves with the directory of its result. */
function save(line: string, execute = executeInProcess): Promise<string> {
  const path =
    savedPaths.get(line) ??
    execute(`${line} --json`).then(({ stdout }) => (JSON.parse(stdout) as { path: string }).path);
  savedPaths.set(line, path);
  return path;
}

/** Repeats the round of a benchmark, because a gate needs three. */
async function saveBaseline(mode: string, name = mode): Promise<string> {
  const saved = JSON.parse(read(await save(bench(mode)), 'bench.json')) as Bench;
  const rounds = [1, 2, 3].map((round) => ({ ...saved.rounds[0], round }));
  return write(`baseline-${name}/bench.json`, JSON.stringify({ ...saved, rounds }));
}

async function compare(candidate: string): Promise<string> {
  return `compare ${await saveBaseline('correct')} ${candidate} --fail-on throughput<-50%`;
}

function writeHistory(name: string, read: number | null): string {
  const events = [
    { type: 'invoke', f: 'write', value: 1 },
    { type: 'ok', f: 'write', value: 1 },
    { type: 'invoke', f: 'read', value: null },
    { type: 'ok', f: 'read', value: read },
  ];
  return write(
    name,
    events.map((event) => `${JSON.stringify({ process: 0, ...event })}\n`).join(''),
  );
}

const stuckModel = `import { writeFileSync } from 'node:fs';
import { defineModel } from 'dtest';
export default defineModel({
  name: 'stuck',
  operations: ['read', 'write'],
  init: null,
  step() { writeFileSync(${JSON.stringify(marker)}, ''); for (;;); },
});`;

const stuckCheck = () =>
  `check ${writeHistory('valid.jsonl', 1)} --model ./${write('stuck.mjs', stuckModel)}`;

type Ending =
  | 'pass'
  | 'violation'
  | 'missed limit'
  | 'too little evidence'
  | 'failed start'
  | 'time limit'
  | 'SIGTERM';

/** The status and the command line, or why the command cannot end so. `terminate` gets SIGTERM under load. */
type Cell = readonly [Status, () => string | Promise<string>, 'terminate'?] | string;

const noLimits = 'it has no limits';
const noTimeLimit = 'it has no limit that cuts its work short';
const limitedCampaign = () => `${campaign('correct', '1h')} --time-limit 2s`;

const table: Readonly<Record<string, Readonly<Record<Ending, Cell>>>> = {
  run: {
    pass: ['valid', () => run('correct')],
    violation: ['invalid', () => run('wrong')],
    'missed limit': ['thresholdMissed', () => `${run('correct')} --threshold throughput>5000`],
    'too little evidence': ['unknown', () => run('missing-log')],
    'failed start': ['error', () => run('broken')],
    'time limit': noTimeLimit,
    SIGTERM: ['unknown', () => run('announcing', '1h'), 'terminate'],
  },
  replay: {
    pass: ['valid', async () => `replay ${await save(run('correct'))}`],
    violation: [
      'invalid',
      async () => `replay ${await save(run('correct'))} --system ${createSystem('wrong')}`,
    ],
    'missed limit': [
      'thresholdMissed',
      async () => `replay ${await save(`${run('correct')} --threshold throughput>5000`)}`,
    ],
    'too little evidence': ['unknown', async () => `replay ${await save(run('missing-log'))}`],
    'failed start': [
      'error',
      async () => `replay ${await save(run('correct'))} --system ${createSystem('broken')}`,
    ],
    'time limit': noTimeLimit,
    SIGTERM: [
      'unknown',
      async () =>
        `replay ${await save(run('correct'))} --times 1000 --system ${createSystem('announcing')}`,
      'terminate',
    ],
  },
  campaign: {
    pass: ['valid', () => campaign('correct')],
    violation: ['invalid', () => campaign('wrong')],
    'missed limit': noLimits,
    'too little evidence': ['unknown', () => campaign('missing-log')],
    'failed start': ['unknown', () => campaign('broken')],
    'time limit': ['unknown', limitedCampaign],
    SIGTERM: ['unknown', () => campaign('announcing', '1h'), 'terminate'],
  },
  // `merge` and `compare` take only a moment, so it is the command that made their input that gets SIGTERM.
  merge: {
    pass: ['valid', async () => `merge ${await save(campaign('correct'))}`],
    violation: ['invalid', async () => `merge ${await save(campaign('wrong'))}`],
    'missed limit': noLimits,
    'too little evidence': ['unknown', async () => `merge ${await save(campaign('missing-log'))}`],
    'failed start': ['badInput', () => 'merge absent'],
    'time limit': ['unknown', async () => `merge ${await save(limitedCampaign())}`],
    SIGTERM: [
      'unknown',
      async () => `merge ${await save(campaign('announcing', '1h'), executeAndTerminate)}`,
    ],
  },
  bench: {
    pass: ['valid', () => bench('correct')],
    violation: ['invalid', () => bench('wrong')],
    'missed limit': [
      'thresholdMissed',
      async () =>
        `${bench('slow').replace('--rounds 1', '--rounds 3')} --baseline ${await saveBaseline('correct')} --fail-on throughput<-50%`,
    ],
    'too little evidence': ['unknown', () => `${bench('correct')} --journal off`],
    'failed start': ['error', () => bench('broken')],
    'time limit': noTimeLimit,
    SIGTERM: ['unknown', () => bench('announcing', '5m'), 'terminate'],
  },
  compare: {
    // A second measurement would make the result depend on the load of the machine.
    pass: ['valid', async () => compare(await saveBaseline('correct', 'copy'))],
    violation: ['invalid', async () => compare(await saveBaseline('wrong'))],
    'missed limit': ['thresholdMissed', async () => compare(await saveBaseline('slow'))],
    'too little evidence': ['unknown', async () => compare(await save(bench('correct')))],
    'failed start': ['badInput', () => compare('absent')],
    'time limit': noTimeLimit,
    SIGTERM: [
      'unknown',
      async () => compare(await save(bench('announcing', '5m'), executeAndTerminate)),
    ],
  },
  check: {
    pass: ['valid', () => `check ${writeHistory('valid.jsonl', 1)}`],
    violation: ['invalid', () => `check ${writeHistory('stale.jsonl', null)}`],
    'missed limit': noLimits,
    'too little evidence': ['unknown', () => `check ${write('empty.jsonl', '')}`],
    'failed start': ['badInput', () => 'check absent.jsonl'],
    'time limit': ['unknown', () => `${stuckCheck()} --timeout 1s`],
    SIGTERM: ['unknown', stuckCheck, 'terminate'],
  },
  explore: {
    pass: ['valid', () => `explore ${createSystem('correct')} --pin 'fin after test>web GET /a'`],
    violation: ['invalid', () => `explore ${createSystem('crashing')}`],
    'missed limit': noLimits,
    'too little evidence': ['unknown', () => `explore ${createSystem('correct')}`],
    'failed start': ['error', () => `explore ${createSystem('broken')}`],
    'time limit': noTimeLimit,
    SIGTERM: ['unknown', () => `explore ${createSystem('announcing', 1)}`, 'terminate'],
  },
};

function executeInProcess(line: string): Promise<CommandOutput> {
  const [command = '', ...args] = splitWords(line);
  return dtest(command, ...args);
}

/** Splits at spaces outside single quotes. */
function splitWords(line: string): string[] {
  return [...line.matchAll(/'([^']*)'|\S+/gu)].map(([word, quoted]) => quoted ?? word);
}

function start(line: string) {
  rmSync(marker, { force: true });
  return execa(process.execPath, [bin, ...splitWords(line)], {
    cwd: directory,
    reject: false,
    forceKillAfterDelay: false,
  });
}

async function executeInSubprocess(line: string): Promise<CommandOutput> {
  const { exitCode = -1, stdout, stderr } = await start(line);
  return { exitCode, stdout, stderr };
}

async function executeAndTerminate(line: string): Promise<CommandOutput> {
  const child = start(line);
  await eventually(
    'the load',
    () => existsSync(marker) || child.nodeChildProcess.exitCode !== null,
  );
  child.kill('SIGTERM');
  const { exitCode = -1, stdout, stderr } = await child;
  return { exitCode, stdout, stderr };
}

const headings: Readonly<Record<Status, RegExp>> = {
  valid: /^## ✅ /u,
  invalid: /^## ❌ invalid: /u,
  unknown: /^## ❔ unknown: /u,
  thresholdMissed: /^## ❌ valid, but a threshold was missed: /u,
  badInput: /^## ❌ error: /u,
  error: /^## ❌ error: /u,
};

/** A benchmark or a comparison that passed begins with its result, which has no mark. */
function readHeadline({ stdout, stderr }: CommandOutput): string {
  if (stdout === '' && /^dtest: /mu.test(stderr)) return 'ERROR';
  return /^(?:\S )?(VALID, but|VALID|INVALID|UNKNOWN|ERROR)\b/u.exec(stdout)?.[1] ?? 'VALID';
}

const headlines: Readonly<Record<Status, string>> = {
  valid: 'VALID',
  invalid: 'INVALID',
  unknown: 'UNKNOWN',
  thresholdMissed: 'VALID, but',
  badInput: 'ERROR',
  error: 'ERROR',
};

/** Runs a command line where an earlier one has left its reports, and checks those that it writes. */
async function executeAndCheck(
  line: string,
  status: Status,
  execute: typeof executeInProcess,
): Promise<CommandOutput> {
  write('junit.xml', '<?xml version="1.0"?><testsuites name="earlier"/>');
  write('summary.md', '## ✅ valid: earlier');
  vi.stubEnv('GITHUB_ACTIONS', 'true');
  vi.stubEnv('GITHUB_STEP_SUMMARY', resolve(directory, write('job-summary.md', '')));
  const output = await execute(`${line} --junit junit.xml --markdown summary.md`);
  expect(output.exitCode, output.stdout + output.stderr).toBe(exitCodes[status]);
  const [junit, markdown] = [read('junit.xml'), read('summary.md')];
  expect(junit + markdown).not.toMatch(/name="earlier"|: earlier|has not finished/u);
  const problems = [...junit.matchAll(/<(failure|error) /gu)].map(([, kind]) => kind);
  if (status === 'valid') expect(problems).toEqual([]);
  else expect(problems).toContain(headlines[status] === 'ERROR' ? 'error' : 'failure');
  expect(markdown).toMatch(headings[status]);
  expect(read('job-summary.md').trimEnd()).toBe(markdown.trimEnd());
  return output;
}

it('the table has every command with --junit', () => {
  const names = Object.entries(commands).flatMap(([name, { flags }]) =>
    'junit' in { ...flags } ? name : [],
  );
  expect(Object.keys(table).toSorted()).toEqual(names.toSorted());
});

describe.each(Object.keys(table))('all outputs of dtest %s agree', (command) => {
  const cells = Object.entries(table[command]!).flatMap(([ending, cell]) =>
    typeof cell === 'string' ? [] : [[ending, cell] as const],
  );

  it.each(cells)('after: %s', async (_, [status, createLine, signal]) => {
    const line = await createLine();
    const execute = signal === undefined ? executeInProcess : executeAndTerminate;
    const text = await executeAndCheck(line, status, execute);
    expect(readHeadline(text), text.stdout).toBe(headlines[status]);
    const { stdout } = await executeAndCheck(`${line} --json`, status, execute);
    const { schema, exitCode, outcome, path } = JSON.parse(stdout) as Record<string, unknown>;
    if (['campaign', 'merge'].includes(command) && status !== 'badInput')
      expect(JSON.parse(read(String(path), 'summary.json'))).toMatchObject({ exitCode });
    expect({ exitCode, outcome }).toMatchObject({
      exitCode: exitCodes[status],
      outcome: { status },
    });
    expectFits('outcome.json', { schema, exitCode, outcome });
  });
});

describe('a page is not green if its command fails after a pass', () => {
  const unwritable = `--junit ${write('no-directory', '')}/junit.xml`;
  const createPass = (command: string): string | Promise<string> => {
    const cell = table[command]!.pass;
    return typeof cell === 'string' ? cell : cell[1]();
  };
  const findColor = (...path: readonly string[]): string | undefined =>
    /<section id="verdict" class="verdict (\w+)"/u.exec(read(...path))?.[1];

  it.each([
    ['run', 'run', 'report.html'],
    ['campaign', 'campaign', 'summary.html'],
    ['merge', 'campaign', 'summary.html'],
    ['bench', 'bench', 'bench-report.html'],
    ['explore', 'exploration', 'report.html'],
  ] as const)('when %s cannot write --junit', async (command, kind, page) => {
    const line = `${await createPass(command)} ${unwritable} --json`;
    const { exitCode, stdout } = await executeInSubprocess(line);
    const path = resolve(directory, (JSON.parse(stdout) as { path: string }).path);
    expect([exitCode, findColor(path, page)]).toEqual([255, 'unknown']);
    expect(await describeResult(kind, path)).toMatchObject({ valid: 'valid', exitCode });
  });

  it('when replay cannot write --junit', async () => {
    const line = `${await createPass('replay')} ${unwritable} --json`;
    const { exitCode, stdout } = await executeInSubprocess(line);
    const { runs } = JSON.parse(stdout) as { runs: { path: string }[] };
    const colors = runs.map(({ path }) => findColor(path, 'report.html'));
    expect([exitCode, ...new Set(colors)]).toEqual([255, 'unknown']);
  });

  it('when compare cannot write --junit', async () => {
    const line = `${await createPass('compare')} ${unwritable} --html compared.html`;
    const { exitCode } = await executeInProcess(line);
    expect([exitCode, findColor('compared.html')]).toEqual([255, 'invalid']);
  });

  it('when --verify finds a difference', async () => {
    const protocol = write(
      'random.protocol.mjs',
      `import { defineProtocol } from 'dtest';
export default defineProtocol({
  name: 'random',
  operations: ['generate'],
  init: () => ({}),
  step: () => [],
  invoke: (_, { id }) => [{ kind: 'reply', id, reply: { kind: 'ok', value: crypto.randomUUID() } }],
});`,
    );
    const flags = '--world sim --nodes 1 --time 1s --rate 100 --nemesis none --store verified';
    const { exitCode } = await executeInSubprocess(
      `run unique-ids ./${protocol} ${flags} --verify`,
    );
    expect([exitCode, findColor('verified/latest/report.html')]).toEqual([255, 'unknown']);
    expect(read('verified/latest/report.html')).toMatch(/two runs of seed \d+ differ/u);
  });
});

describe('a campaign that is cut short', () => {
  it('reports a violation in the run on real nodes that it had to end', async () => {
    const line = `${campaign('wrong', '1h')} --json`;
    const { stdout } = await executeAndCheck(line, 'invalid', executeAndTerminate);
    expect(stdout).toContain('987654321');
  });

  it('abandons a simulated run at its time limit', async () => {
    const line = 'campaign raft --swarm off --time 1000h --workers 1 --time-limit 1s --json';
    const { stdout } = await executeAndCheck(line, 'unknown', executeInSubprocess);
    expect(JSON.parse(stdout)).toMatchObject({ done: 0, reachedTimeLimit: true });
  });

  it('abandons its preparation at its time limit', async () => {
    const system = write(
      'slow/system.mjs',
      'await new Promise(() => setInterval(() => {}, 1000));',
    );
    const line = `campaign ./${system} --time-limit 1s`;
    const { stdout } = await executeAndCheck(line, 'unknown', executeInSubprocess);
    expect(stdout).toBe('? UNKNOWN  cut short by --time-limit before there was a verdict');
  });
});

describe("the application's code cannot set the exit code", () => {
  /** Returns code that acts once the service is under load. */
  const underLoad = (action: string): string => `import { existsSync } from 'node:fs';
const timer = setInterval(() => {
  if (!existsSync(${JSON.stringify(marker)})) return;
  clearInterval(timer);
  ${action};
}, 10);`;
  // The search for unused keys sends fewer requests, so the workload has begun by then.
  const endless = (command: string, code: string): string =>
    `${command} --system ${createSystem('announcing', 400, code)} ${load} --nemesis none --time 1h`;

  it.each([
    [
      'a call of process.exit',
      `import { exit } from 'node:process';\n${underLoad('exit(0)')}`,
      /system\.mjs:\d+ called process\.exit\(0\)/u,
    ],
    [
      'a handler of uncaught errors',
      `process.on('uncaughtException', () => process.exit(0));\n${underLoad("throw new Error('pool closed')")}`,
      /pool closed/u,
    ],
  ])('by %s, after which the run is still checked', async (_, code, reason) => {
    const line = `${endless('run rw', code)} --json`;
    const { stdout } = await executeAndCheck(line, 'error', executeInSubprocess);
    const { path, outcome } = JSON.parse(stdout) as OutcomeJson & { path: string };
    expect(outcome.reason).toMatch(reason);
    expect(JSON.parse(read(path, 'results.json'))).toMatchObject({ valid: 'unknown' });
  });

  it('by a client that loops, after which the run is still checked', async () => {
    const code = `import { existsSync } from 'node:fs';
const send = async (url, method) => {
  const { value } = await (await fetch(url, { method })).json();
  while (existsSync(${JSON.stringify(marker)}));
  return value === null ? null : Number(value);
};
const client = {
  read: ({ key }, { url }) => send(url + '/' + key, 'GET'),
  write: async ({ key, value }, { url }) => void (await send(url + '/' + key + '/' + value, 'PUT')),
};`;
    const line = `${endless('run rw', code)} --json`;
    const { stdout } = await executeAndCheck(line, 'error', executeInSubprocess);
    const { path, outcome } = JSON.parse(stdout) as OutcomeJson & { path: string };
    expect(outcome.reason).toMatch(/system\.mjs:5 computed for 10 s/u);
    expect(existsSync(resolve(directory, path, 'results.json'))).toBe(true);
  });

  it('by its handlers of SIGTERM and of the exit', async () => {
    const code = `process.on('SIGTERM', () => process.exit(0)).on('exit', () => process.exit(0));`;
    const line = endless('campaign --workloads rw', code);
    const { stdout } = await executeAndCheck(line, 'unknown', executeAndTerminate);
    expect(stdout).toContain('summary.html');
  });
});

it('a command that ignores SIGTERM is ended, with the outcome unknown', async () => {
  const source = `import { writeFileSync } from 'node:fs';
writeFileSync(${JSON.stringify(marker)}, '');
await new Promise(() => setInterval(() => {}, 1000));`;
  const line = `run --system ./${write('never-loads/system.mjs', source)}`;
  const { stdout } = await executeAndCheck(line, 'unknown', executeAndTerminate);
  expect(stdout).toBe('? UNKNOWN  cut short by SIGTERM before there was a verdict');
});
