// cli/testing/journeys.ts runs github/correctness.yml, with and without Docker.
import { readFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { type Variables, setUpProjects } from '../../testing/project.ts';
import {
  commit,
  createRepository,
  examples,
  fakePrograms,
  readWorkflow,
  runWorkflow,
} from '../../testing/workflow.ts';

const createProject = setUpProjects();

const server = readFileSync(join(examples, '../key-value/server.js'), 'utf8');
const delayResponses = (delayMs: number): string =>
  server.replace(
    'async function handle(method, key, body) {',
    `$&\n  await new Promise((resolve) => setTimeout(resolve, ${delayMs}));`,
  );
const files = {
  // The seed is fixed, so that the results are deterministic. Only `dtest run` reads the rate.
  'dtest.config.ts': 'export default { seed: 7, rate: 20 };\n',
  // With a faster service, dtest is the bottleneck on a busy machine, and a gate is then inconclusive.
  'server.js': delayResponses(60),
  'dtest.system.ts': `import { defineSystem, http } from 'dtest';
export default defineSystem({
  name: 'files',
  command: 'node server.js',
  nodes: 1,
  env: ({ host, port, dataDir }) => ({ HOST: host, PORT: port, DATA_DIR: dataDir }),
  client: http({ read: 'GET /kv/{key} -> value', write: 'PUT /kv/{key} {"value": {value}}' }),
});
`,
};
const staleReads = { 'dtest.config.ts': "export default { seed: 7, reads: 'local' };\n" };
const slowResponses = { 'server.js': delayResponses(300) };

/** These variables shorten the workflows' commands without changing them. */
const shortCampaign = {
  SEEDS: '1..2',
  SEED_COUNT: '2',
  SHARD: '1/1',
  SYSTEMS: 'raft',
  WORKLOADS: 'register',
};
const shortBenchmark = { CLIENTS: '4', BUDGET: '1s', FAIL_ON: 'throughput<-99%' };

/** Creates a repository with a commit and a harmless change on top of it. */
async function createChange(name: string) {
  const project = await createProject(name);
  await createRepository(project, files);
  await commit(project);
  return project;
}

it.each(readdirSync(join(examples, 'github')))(
  '%s is a valid workflow with minimal permissions',
  (name) => {
    const workflow = readWorkflow(name);
    expect(workflow.on).toBeDefined();
    expect(workflow.permissions?.contents).toBe('read');
    for (const { run, uses } of Object.values(workflow.jobs).flatMap(({ steps }) => steps)) {
      expect(run === undefined).not.toBe(uses === undefined);
      // Workflow expressions must not be interpolated into scripts, where they would be executed.
      expect(run ?? '').not.toContain('${{');
      // A canceled job signals only the shell.
      expect(run ?? '').not.toMatch(/(?<!exec )node_modules\/\.bin\/dtest (?!merge)/u);
    }
  },
);

// The workflows run concurrently in separate projects, because they mostly wait.
describe.concurrent('with shorter times,', () => {
  it('races.yml fails for the example application, and passes after its fix', async () => {
    const project = await createProject('races');
    const read = (name: string) => readFileSync(join(examples, '../application', name), 'utf8');
    const names = ['schema.sql', 'server.mjs', 'shop.explore.mjs'];
    const sources = Object.fromEntries(names.map((name) => [name, read(name)]));
    await createRepository(project, sources, ['express', 'pg']);
    const red = await runWorkflow(project, 'races.yml', {});
    expect(red.exitCodes, red.output).toEqual([1]);
    expect(red.summary).toContain(
      "accept: ['[cancel, cancel] both succeeded, wrong products.stock (name=lamp stock=3)']",
    );
    expect(await project.run('dtest replay explore-shop', 1)).toContain('1 of 1 case: two cancel');

    await commit(project, { 'server.mjs': read('server.mjs').replace('id = $1', '$& FOR UPDATE') });
    const green = await runWorkflow(project, 'races.yml', {});
    expect(green.exitCodes, green.output).toEqual([0]);
  });

  it('nightly.yml passes, and fails for a protocol that waits for no majority', async () => {
    const project = await createChange('nightly');
    const green = await runWorkflow(project, 'nightly.yml', shortCampaign);
    expect(green.exitCodes, green.output).toEqual([0, 0]);
    expect(green.summary).toMatch(/^## ✅/mu);
    expect(project.read('junit.xml')).not.toContain('<failure');

    const protocol = readFileSync(join(examples, '../protocol/register.protocol.ts'), 'utf8');
    await commit(project, {
      'kv.protocol.ts': protocol.replace('2 * operation.heard', '9 * operation.heard'),
    });
    const red = await runWorkflow(project, 'nightly.yml', {
      ...shortCampaign,
      SYSTEMS: './kv.protocol.ts',
      WORKLOADS: '',
    });
    expect(red.exitCodes, red.output).toEqual([1, 1]);
    expect(project.read('summary.md')).toMatch(/^## ❌/mu);
    expect(project.read('junit.xml')).toContain('<failure');
  });

  it('campaign.yml fails for a new bug, and passes once that is remembered', async () => {
    const project = await createChange('campaign');
    const protocol = readFileSync(join(examples, '../protocol/register.protocol.ts'), 'utf8');
    await commit(project, {
      'kv.protocol.ts': protocol.replace('records: [[key, cell]]', 'records: []'),
    });
    const variables = { SEEDS: '2..5', SYSTEMS: './kv.protocol.ts', NEMESIS: 'all,-power,-disk' };
    const red = await runWorkflow(project, 'campaign.yml', variables);
    expect(red.exitCodes, red.output).toEqual([1]);
    for (const [command] of red.summary.matchAll(/^dtest remember .*/gmu))
      await project.run(`${command} --budget 4`, 0);
    const green = await runWorkflow(project, 'campaign.yml', variables);
    expect(green.exitCodes, green.output).toEqual([0]);
    expect(green.summary).toContain('known bug');
  });

  it('performance.yml passes, and fails after a change that slows the service', async () => {
    const project = await createChange('performance');
    const short = { ...shortBenchmark, TIME: '1s' };
    const green = await runWorkflow(project, 'performance.yml', short);
    expect(green.exitCodes, green.output).toEqual([0]);
    expect(green.summary).toMatch(/^## ✅/mu);
    expect(project.read('summary.md')).toContain('throughput&#60;-99%');
    expect(green.output).toContain('::notice title=dtest::No comment');

    await commit(project, slowResponses);
    const red = await runWorkflow(project, 'performance.yml', {
      ...short,
      FAIL_ON: 'throughput<-10%',
    });
    expect(red.exitCodes, red.output).toEqual([3]);
    expect(red.output).toContain('::error');
    expect(project.read('junit.xml')).toContain('<failure');
  });

  it('the pipeline for GitLab passes, and fails after a change that allows stale reads', async () => {
    const text = readFileSync(join(examples, 'gitlab/.gitlab-ci.yml'), 'utf8');
    const pipeline = parse(text) as Record<string, { before_script?: string[]; script?: string[] }>;
    const project = await createChange('gitlab');
    const env = {
      ...(pipeline.variables as Variables),
      ...shortCampaign,
      ...shortBenchmark,
      WORLD: 'sim',
      TIME: '30s',
      BENCH_TIME: '1s',
      CI_MERGE_REQUEST_DIFF_BASE_SHA: 'HEAD^',
      CI_NODE_INDEX: '1',
      CI_NODE_TOTAL: '1',
    };
    const runJob = async (name: string, expected: number) => {
      // The simulator runs a protocol much faster than the project's server.
      const system = name === 'performance' ? {} : { SYSTEM: 'raft' };
      const lines = [
        fakePrograms,
        ...pipeline['.dtest']!.before_script!,
        ...pipeline[name]!.script!,
      ];
      const { exitCode, stdout, stderr } = await project.attempt(lines.join('\n'), {
        ...env,
        ...system,
      });
      expect(exitCode, stdout + stderr).toBe(expected);
    };
    const jobs = Object.keys(pipeline).filter((name) => pipeline[name]?.script !== undefined);
    expect(jobs.length).toBe(4);
    for (const name of jobs) await runJob(name, 0);
    expect(project.read('summary.md')).toContain('throughput&#60;-99%');

    await commit(project, staleReads);
    await runJob('correctness', 1);
    expect(project.read('junit.xml')).toContain('<failure');
  });
});
