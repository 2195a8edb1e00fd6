// Every command tests the same thing by the same rules. So each small project below has one expected
// verdict, and a command can escape it only by lacking an ability that the project needs.
// @module-tag gate
import { cpSync, existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { describe, expect, it } from 'vitest';
import type { Bench } from '../core/run/bench.ts';
import { eventually } from '../core/testing/eventually.ts';
import { exitCodes } from '../core/verdict/exit-codes.ts';
import { commands } from './commands.ts';
import { createStoreIndex } from './serve/server/store-index.ts';
import { inProcess } from './testing/in-process.ts';
import { utilities } from './testing/utilities.ts';
import { createWorkspace } from './testing/workspace.ts';

/** A new command does not compile without an entry in `drivers`, or in `utilities` if it has nothing to do with verdicts. */
type Command = Exclude<keyof typeof commands, keyof typeof utilities>;

type Ability =
  /** It injects the faults that the user names. */
  | 'faults'
  /** It sends a workload, and checks the history. */
  | 'history'
  /** It keeps a record of what was declared. */
  | 'record'
  /** It uses all operations of the client. */
  | 'whole client';

interface Row {
  /** `failed` is anything but a pass. */
  readonly expected: 'valid' | 'invalid' | 'unknown' | 'failed';
  readonly text: RegExp;
  readonly needs?: Ability;
  /** See defective-service.ts. */
  readonly defect?: string;
  /** Fields of the system file, as code. */
  readonly fields?: string;
  readonly config?: object;
}

const rows = {
  'a correct service': { expected: 'valid', text: /valid/ },
  'a crash': { expected: 'invalid', text: /exited with code 7/, defect: 'crash' },
  'a crash that a configured setting turns on': {
    expected: 'invalid',
    text: /exited with code 7/,
    config: { set: { defect: 'crash' } },
  },
  'a declared log violation': {
    expected: 'invalid',
    text: /totals differ/,
    defect: 'log violation',
    fields: "logViolations: ['totals differ']",
  },
  'a configured log violation': {
    expected: 'invalid',
    text: /totals differ/,
    defect: 'log violation',
    config: { logViolation: 'totals differ' },
  },
  'declared stale reads': {
    expected: 'valid',
    text: /valid/,
    defect: 'stale reads',
    fields: "checkerOptions: { staleReads: 'allow' }",
  },
  'configured stale reads': {
    expected: 'valid',
    text: /valid/,
    defect: 'stale reads',
    config: { staleReads: 'allow' },
  },
  'a log that does not exist': {
    expected: 'unknown',
    text: /absent\.log/,
    fields: "logs: ['absent.log']",
  },
  'a declared hash that is never reported': {
    expected: 'unknown',
    text: /state hashes/,
    needs: 'record',
    fields: `roles: { web: { ...web, nodes: 2 } }, leaderReports: { hash: 'exact' },
      leader: () => ({ leader: 'n1', term: 1, appliedIndex: 7, hash: 'misnamed' })`,
  },
  'an operation that is broken': {
    expected: 'failed',
    text: /increment|add-and-get|counter/,
    needs: 'whole client',
    fields: "client: http({ ...requests, increment: 'GET /missing-{key} -> value' })",
  },
  'a named fault that never works': {
    expected: 'unknown',
    text: /jam|not reached/,
    needs: 'faults',
  },
  'a check that gives up': {
    expected: 'unknown',
    text: /out of budget|not checked/,
    needs: 'history',
    fields: 'workloads: [hard]',
  },
  'an interruption': {
    expected: 'failed',
    text: /abort|interrupt|cut short|only 1 of 2|isUnfinished|run to its end/i,
    defect: 'interruption',
  },
} as const satisfies Record<string, Row>;

type Case = keyof typeof rows;

const { directory, write } = createWorkspace({ hasReports: false });
const service = [process.execPath, join(import.meta.dirname, 'testing/defective-service.ts')];
const token = 'Zq81xKp7Rw2Ld94TbN6y';
/** Rows of the service's owner, which outlive its nodes. */
const existingKeys = [0, 1, 2, 3];

/** When the defect shows: at which write, and for an interruption in which cluster. */
interface Moment {
  readonly atWrite: number;
  readonly atStart: number;
}

function formatSystemFile(row: Row, shared: string, { atWrite, atStart }: Moment): string {
  const env = { SHARED_DIR: shared, AT_WRITE: atWrite, AT_START: atStart, STORE_KEY: token };
  return `import { defineChecker, defineNemesis, defineSystem, defineWorkload, http } from 'dtest';
const jam = defineNemesis({ name: 'jam', summary: 'fails', inject() { throw new Error('jammed'); }, heal() {} });
const checker = defineChecker({ name: 'slow', check: () => ({ valid: 'unknown', summary: 'out of budget' }) });
let value = 0;
const hard = defineWorkload({ name: 'hard', operations: { read: null, write: () => ++value }, checker });
const env = ({ port, host, dataDir, settings }) =>
  ({ ...${JSON.stringify(env)}, DEFECT: settings.defect, HOST: host, PORT: port, DATA_DIR: dataDir });
const web = { nodes: 1, command: ${JSON.stringify(service)}, env };
const requests = { read: 'GET /{key}?${token} -> value', write: 'PUT /{key}/{value}' };
export default defineSystem({
  ...{
    name: 'defective',
    settings: { defect: '${row.defect ?? 'none'}' },
    roles: { web },
    client: http(requests),
    nemeses: [jam],
  },
  ${row.fields ?? ''}
});
export const scenarios = {
  async store({ web }) {
    await web.request('PUT /a/1');
    await web.request('GET /a');
  },
};`;
}

interface Result {
  readonly exitCode: number;
  readonly output: string;
  /** The verdict in the JSON, if the command has one. */
  readonly valid?: 'valid' | 'invalid' | 'unknown' | null | undefined;
  readonly junit?: string | undefined;
  /** The saved result, and where the command was typed. */
  readonly path: string;
  readonly cwd: string;
}

async function execute(cwd: string, line: string, ...args: readonly string[]): Promise<Result> {
  const [command = ''] = line.split(' ');
  const report = join(cwd, 'junit.xml');
  rmSync(report, { force: true });
  const hasJunit = !['try', 'report', 'shrink', 'remember'].includes(command);
  const flags = ['--json', ...(hasJunit ? ['--junit', report] : [])];
  const { exitCode, stdout, stderr } = await inProcess(cwd, [
    ...line.split(' '),
    ...args,
    ...flags,
  ]);
  const { valid, path = '' } = JSON.parse(stdout || '{}') as Partial<Result>;
  const junit = hasJunit ? readFileSync(report, 'utf8') : undefined;
  return { exitCode, valid, junit, output: stdout + stderr, path: resolve(cwd, path), cwd };
}

let projects = 0;

/** Runs a command in a subdirectory of a new project. It must find the system and the configuration itself. */
async function executeOn(
  name: Case,
  moment: Moment,
  line: string,
  ...args: readonly string[]
): Promise<Result> {
  const row: Row = rows[name];
  const project = `project-${++projects}`;
  // What a node writes into the project stays in its copy.
  const outside = `${project}-shared`;
  const shared = join(directory, outside);
  write(`${project}/package.json`, '{}');
  write(`${project}/dtest.system.mjs`, formatSystemFile(row, shared, moment));
  if (row.config) write(`${project}/dtest.config.json`, JSON.stringify(row.config));
  for (const key of existingKeys) write(`${outside}/rows/${key}`, `${key}\n`);
  const subdirectory = join(directory, project, 'src');
  mkdirSync(subdirectory);
  const running = execute(subdirectory, line, ...args);
  if (row.defect === 'interruption') await interrupt(running, join(shared, 'waiting'));
  const result = await running;
  for (const key of existingKeys)
    expect(readFileSync(join(shared, 'rows', String(key)), 'utf8')).toBe(`${key}\n`);
  return result;
}

async function interrupt(running: Promise<Result>, waiting: string): Promise<void> {
  let hasEnded = false;
  void Promise.allSettled([running]).then(() => (hasEnded = true));
  await eventually('the service to wait', () => hasEnded || existsSync(waiting));
  if (existsSync(waiting)) process.emit('SIGHUP', 'SIGHUP');
  rmSync(waiting, { force: true });
}

const early: Moment = { atWrite: 2, atStart: 1 };
/** After the baseline or the preload. An interruption follows one complete run or round. */
const underLoad: Moment = { atWrite: 12, atStart: 2 };
const inFirstRun: Moment = { ...underLoad, atStart: 1 };
const load = '--world local --time 1s --rate 100 --concurrency 2 --keys 2 --timeout 30s';
const givesUp = (name: Case): boolean => name === 'a check that gives up';
const jams = (name: Case): boolean => name === 'a named fault that never works';
const getFaults = (name: Case): string =>
  jams(name) ? '--nemesis jam,pause --nemesis-interval 200ms' : '--nemesis none';
const countUnits = (name: Case): number => (name === 'an interruption' ? 2 : 1);

interface Driver {
  readonly abilities: readonly Ability[];
  /** Set if the command has no verdict of its own, and works only on a run that has failed. */
  readonly needsFailure?: true;
  readonly execute: (name: Case) => Promise<Result>;
}

/** Applies a command to the saved result of another. */
function reading(source: Command, line: string, abilities: readonly Ability[]): Driver {
  return {
    abilities,
    async execute(name) {
      const { cwd, path } = await getResult(source, name);
      return execute(cwd, line, path);
    },
  };
}

const ofRuns: readonly Ability[] = ['faults', 'history', 'record'];
const ofCampaigns: readonly Ability[] = [...ofRuns, 'whole client'];

const drivers: Readonly<Record<Command, Driver>> = {
  run: {
    abilities: ofRuns,
    execute(name) {
      // Without faults, an interrupted run is only a shorter one.
      const flags =
        name === 'an interruption'
          ? '--world local --rate 100 --time 1h --nemesis-interval 10m'
          : `${load} ${getFaults(name)}`;
      return executeOn(name, inFirstRun, `run ${givesUp(name) ? 'hard' : 'rw'} --seed 1 ${flags}`);
    },
  },
  replay: {
    abilities: ofRuns,
    async execute(name) {
      const isInterrupted = name === 'an interruption';
      const { path } = await getResult('run', isInterrupted ? 'a correct service' : name);
      const flags = isInterrupted ? '--times 2 --set defect=interruption' : '--times 1';
      const line = `replay --system ../dtest.system.mjs ${flags}`;
      return executeOn(name, underLoad, line, path);
    },
  },
  campaign: {
    abilities: ofCampaigns,
    execute(name) {
      const seeds = rows[name].expected === 'failed' ? 2 : 1;
      const workloads = givesUp(name) ? ' --workloads hard' : '';
      const line = `campaign${workloads} --seeds 1..${seeds} --workers 1 ${load} ${getFaults(name)}`;
      return executeOn(name, inFirstRun, line);
    },
  },
  bench: {
    abilities: ['history'],
    execute(name) {
      const flags = `--rounds ${countUnits(name)} --journal ${givesUp(name) ? 'off' : 'on'}`;
      return executeOn(name, underLoad, `bench ${load} --pinning off ${flags}`);
    },
  },
  explore: {
    abilities: ['faults'],
    execute: (name) =>
      executeOn(
        name,
        early,
        'explore ../dtest.system.mjs --pin',
        `fin after test>web GET /${jams(name) ? 'b' : 'a'}`,
      ),
  },
  try: {
    abilities: ['history', 'whole client'],
    execute: (name) => executeOn(name, { ...early, atWrite: 4 }, 'try --world local --timeout 30s'),
  },
  merge: reading('campaign', 'merge', ofCampaigns),
  check: reading('run', 'check', ofRuns),
  shrink: { ...reading('run', 'shrink --rerun --budget 1', ofRuns), needsFailure: true },
  remember: { ...reading('run', 'remember --budget 1', ofRuns), needsFailure: true },
  compare: {
    abilities: ['history'],
    async execute(name) {
      const { cwd, path } = await getResult('bench', name);
      // A gate needs three rounds, and is inconclusive if a busy machine has slowed dtest itself down.
      const saved = JSON.parse(readFileSync(join(path, 'bench.json'), 'utf8')) as Bench;
      const [first] = saved.rounds;
      const generator = { ...first?.generator, limitedBy: null };
      const rounds = [1, 2, 3].map((round) => ({ ...first, generator, round }));
      writeFileSync(join(path, 'bench.json'), JSON.stringify({ ...saved, rounds }));
      return execute(cwd, 'compare --fail-on throughput<-50%', copy(path), path);
    },
  },
  // The exit codes of these two say only whether they could show the result.
  report: {
    abilities: ofRuns,
    async execute(name) {
      const result = await reading('run', 'report', ofRuns).execute(name);
      return { ...result, exitCode: exitCodes[result.valid ?? 'error'] };
    },
  },
  serve: {
    abilities: ofRuns,
    async execute(name) {
      const { cwd, path } = await getResult('run', name);
      const entries = await createStoreIndex(dirname(dirname(path))).entries();
      const entry = entries.find(({ timestamp }) => timestamp === basename(path));
      const exitCode = exitCodes[entry?.valid ?? 'error'];
      return { exitCode, valid: entry?.valid, output: JSON.stringify(entry), path, cwd };
    },
  },
};

function copy(path: string): string {
  cpSync(path, `${path}-copy`, { recursive: true });
  return `${path}-copy`;
}

const results = new Map<string, Promise<Result>>();

function getResult(command: Command, name: Case): Promise<Result> {
  const result = results.get(`${command} ${name}`) ?? drivers[command].execute(name);
  results.set(`${command} ${name}`, result);
  return result;
}

it('every command has a passing and a failing case, here or among the utilities', () => {
  const covered = [...Object.keys(drivers), ...Object.keys(utilities)];
  expect(covered.sort()).toEqual(Object.keys(commands).sort());
});

/** These rows differ from another one only in where something is declared. */
const variants: readonly Case[] = [
  'a crash that a configured setting turns on',
  'a declared log violation',
  'declared stale reads',
  'configured stale reads',
];
/** The commands that read the result of `run`, and so start no cluster of their own for a row. */
const readersOfRun: readonly Command[] = ['check', 'report', 'serve'];

describe.each(Object.keys(drivers) as Command[])('dtest %s', (command) => {
  const { abilities, needsFailure } = drivers[command];
  const cases = (Object.entries(rows) as [Case, Row][]).filter(
    ([, { needs }]) => needs === undefined || abilities.includes(needs),
  );
  const hasEveryRowInGate = command === 'run' || readersOfRun.includes(command);

  for (const [name, row] of cases) {
    const tags = hasEveryRowInGate || !variants.includes(name) ? [] : ['second-tier'];
    if (needsFailure) {
      it(`takes ${name} for a failure only if the run did`, { tags }, async () => {
        const { output } = await getResult(command, name);
        const isRefused = /expected a (?:failed run|run that failed)/.test(output);
        expect(isRefused, output).toBe(row.expected !== 'invalid');
      });
    } else {
      it(`judges ${name} as every command does`, { tags }, async () => {
        expectVerdict(await getResult(command, name), row);
      });
    }
  }
});

function expectVerdict({ exitCode, output, valid, junit }: Result, { expected, text }: Row): void {
  expect(exitCode === 0 ? 'valid' : 'failed', output).toBe(
    expected === 'valid' ? 'valid' : 'failed',
  );
  if (expected !== 'failed')
    expect([exitCode, valid ?? expected], output).toEqual([exitCodes[expected], expected]);
  expect(output).toMatch(text);
  if (junit !== undefined) expect(/<(?:failure|error) /.test(junit)).toBe(exitCode !== 0);
  expect(`${output}${junit ?? ''}`).not.toContain(token);
}

it.each<Case>(['a correct service', 'configured stale reads', 'a check that gives up'])(
  'the history of %s keeps its verdict outside its run',
  async (name) => {
    const { cwd, path, exitCode } = await getResult('run', name);
    cpSync(join(path, 'history.jsonl'), join(cwd, 'copy.jsonl'));
    const checked = await execute(cwd, 'check copy.jsonl --system ../dtest.system.mjs');
    expect(checked.exitCode, checked.output).toBe(exitCode);
  },
);

it.each<[Case, string]>([
  ['a correct service', 'unknown'],
  ['a declared log violation', 'invalid'],
])('if dtest was killed before its verdict, the report on %s is %s', async (name, expected) => {
  const { cwd, path } = await getResult('run', name);
  const aborted = copy(path);
  rmSync(join(aborted, 'results.json'));
  expect((await execute(cwd, 'report --system ../dtest.system.mjs', aborted)).valid).toBe(expected);
});

it('a default run ends soon after a crash', async () => {
  const line = 'run --world local --rate 100 --nemesis none';
  expect((await executeOn('a crash', underLoad, line)).output).toContain('ended at a violation');
});

it('an aborted run does not violate an eventual guarantee, for which it may not have waited', async () => {
  const source = formatSystemFile(rows['a check that gives up'], directory, early).replace(
    "check: () => ({ valid: 'unknown'",
    "isEventual: true, check: () => ({ valid: 'invalid'",
  );
  const system = `--system ./${write('eventual.mjs', source)}`;
  const line = `run hard ${system} ${load} --nemesis none --settle 10ms`;
  const { valid, path } = await execute(directory, line);
  rmSync(join(path, 'results.json'));
  const reported = await execute(directory, `report ${system}`, path);
  expect([valid, reported.valid]).toEqual(['invalid', 'unknown']);
});
