import { globSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, it } from 'vitest';
import type { Bench } from '../../core/run/bench.ts';
import type { Plan, Results } from '../../core/run/run.ts';
import { findBrowser, launchBrowser, watchedPage } from '../../reports/testing/browser.ts';
import { inkInTitle } from './chart-ink.ts';
import { resolveInstalled } from './installation.ts';
import { repositoryIn } from './packed.ts';
import { type Project, setUpProjects } from './project.ts';
import { commit, createRepository, runWorkflow } from './workflow.ts';

/**
 * Defines a test for each main use, from the installation to the report. `world` is the one that dtest must choose.
 * They differ from the tests of the manual in that their user is not root, and installs dtest in several ways.
 */
export function defineJourneys(world: 'docker' | 'local'): void {
  const createProject = setUpProjects({ hasDocker: world === 'docker' });
  const readPlan = (project: Project): Plan =>
    (JSON.parse(project.read('store/latest/test.json')) as { plan: Plan }).plan;
  let failedJob: Project | undefined;

  it('a default run is valid under partitions and kills', async () => {
    const project = await createProject('run');
    // npm builds the package from a git URL, which is too slow to do twice.
    await (world === 'local' ? installFromGit(project) : project.run('npm install "$TARBALL"'));
    const commands =
      world === 'local'
        ? { raft: 'npx dtest run register' }
        : { raft: 'dtest run register', paxos: 'dtest run register --system paxos' };
    for (const [system, command] of Object.entries(commands)) {
      const output = await project.run(command);
      expect(output).toMatch(/^✓ VALID[^]*^without faults .*\nunder faults /m);
      expect(readPlan(project)).toMatchObject({ system, world, nodes: 5 });
      const { faults } = JSON.parse(project.read('store/latest/results.json')) as Results;
      const effective = faults.filter(({ effective }) => effective > 0).map(({ fault }) => fault);
      expect(effective).toEqual(expect.arrayContaining(['partition', 'kill']));
    }
    expect(await openPage(project, 'store/latest/report.html')).toContain(readPlan(project).system);
  });

  it('the example workflow passes, and fails after a change that allows stale reads', async () => {
    const project = await createProject('gate');
    // The workflow's three kinds of faults fit into a shorter run if they are more frequent.
    const configure = (more: object) => ({
      'dtest.config.json': JSON.stringify({ nemesisInterval: '3s', ...more }),
    });
    await createRepository(project, configure({}));
    const raft = { SYSTEM: 'raft', NEMESIS: 'partition,kill,pause' };
    const green = await runWorkflow(project, 'correctness.yml', { ...raft, TIME: '20s' });
    expect(green.exitCodes, green.output).toEqual([0]);
    expect(readPlan(project).world).toBe(world);
    expect(green.summary).toMatch(/^## ✅/mu);
    expect(project.read('junit.xml')).not.toContain('<failure');

    await commit(project, configure({ reads: 'local' }));
    const red = await runWorkflow(project, 'correctness.yml', { ...raft, TIME: '10s' });
    expect(red.exitCodes, red.output).toEqual([1]);
    expect(red.output).toMatch(/^::error .*not linearizable/m);
    expect(red.summary).toMatch(/^## ❌/mu);
    expect(project.read('junit.xml')).toContain('<failure');
    failedJob = project;
  });

  it('a project that uses pnpm goes from a failed job to a replay of the fix', async () => {
    const project = await createProject('reproduce');
    await project.run('npx --yes pnpm@10.20.0 add --save-dev "$TARBALL"');
    await (world === 'local' ? confirmFix(project) : examineArtifact(project, failedJob));
    expect(readPlan(project).world).toBe(world);
    expect(await openPage(project, 'failed-run/report.html')).toContain('cannot be linearized');
  });

  it('a benchmark compares Raft with Paxos in charts', async () => {
    const project = await createProject('compare');
    await project.run('cp -R "$TEMPLATE"/. .');
    // Without the preset, an inconclusive comparison continues for up to twenty minutes.
    expect(await project.run('dtest bench raft paxos --quick')).toContain('throughput');
    const { rounds, cells } = JSON.parse(project.read('store/latest/bench.json')) as Bench;
    expect(cells.slice(0, 2)).toMatchObject([
      { system: 'raft', world },
      { system: 'paxos', world },
    ]);
    expect(rounds.map(({ verdict }) => verdict.valid)).toEqual(
      Array(4 * cells.length).fill('valid'),
    );
    const charts = globSync(join(project.path, 'store/latest/charts/*.png'));
    expect(charts).toContainEqual(expect.stringContaining('throughput-over-time'));
    const vectors = globSync(join(project.path, 'store/latest/charts/*.svg'));
    expect(vectors).toHaveLength(charts.length);
    for (const chart of charts) expect(await inkInTitle(chart), chart).toBeGreaterThan(1000);
    expect(await openPage(project, 'store/latest/bench-report.html')).toMatch(/raft[^]*paxos/);
  });
}

async function confirmFix(project: Project): Promise<void> {
  const gate = 'dtest run register --reads local --junit junit.xml';
  expect(await project.run(gate, 1)).toContain('not linearizable');
  expect(project.read('junit.xml')).toContain('<failure');
  await project.run('cp -RL store/latest failed-run');
  const replay = 'dtest replay failed-run --times 4';
  const measured = await project.run(replay, 1);
  // A repetition on a real cluster is inconclusive in rare cases, and is then no part of the rate.
  const [, decided] = /failed [1-4] of ([34]) times/.exec(measured) ?? [];
  const [, inconclusive = 0] = /(\d)\s+more\s+had\s+no\s+verdict/.exec(measured) ?? [];
  expect(Number(decided) + Number(inconclusive), measured).toBe(4);
  expect(await project.run(`${replay} --set reads=index`)).toMatch(
    /times before, and 0 of \d+ now/,
  );
}

async function examineArtifact(project: Project, failedJob?: Project): Promise<void> {
  if (failedJob === undefined) throw new Error('expected the run of the previous test');
  await project.run(`cp -RL '${failedJob.path}/store/latest' failed-run
      rm -rf failed-run/report.html failed-run/charts`);
  rmSync(failedJob.path, { recursive: true });
  expect(await project.run('dtest check failed-run', 1)).toContain('INVALID');
  await project.run('dtest report failed-run');
  const replay = 'dtest replay failed-run --times 1';
  expect(await project.run(replay, 1)).toContain('not linearizable');
  expect(await project.run('dtest shrink failed-run --rerun --budget 2', 1)).toMatch(/^shrunk /m);
  // Two passes are too few to confirm a fix.
  const reports = '--junit junit.xml --markdown summary.md';
  const passed = await project.run(`${replay} --set reads=index ${reports} --budget 1`, 2);
  for (const text of [passed, project.read('junit.xml'), project.read('summary.md')])
    expect(text).toMatch(/failed 1 of 1 times before, and 0 of \d now/);
}

/** Installs dtest from a git URL, and expects the same package as from the tarball. */
async function installFromGit(project: Project): Promise<void> {
  const { url } = await repositoryIn(project.path);
  // The repository must belong to the project's user.
  await project.write({});
  await project.run(`echo allow-git=root >> .npmrc\nnpm install --save-dev '${url}'`);
  const describePackage = (directory: string) => ({
    manifest: project.read(join(directory, 'package.json')),
    // The name of a chunk has a hash of its content, which depends on where it was built.
    files: readdirSync(directory, { recursive: true, encoding: 'utf8' })
      .filter((path) => !/-[\w-]{8}\.js$/.test(path))
      .sort(),
  });
  expect(describePackage(join(project.path, 'node_modules/dtest'))).toEqual(
    describePackage(resolveInstalled('node_modules/dtest')),
  );
}

/** Opens a report in a browser, waits until it has drawn a chart, and returns its text. */
async function openPage(project: Project, path: string): Promise<string> {
  const program = findBrowser();
  if (program === undefined) throw new Error('expected Chromium on PATH, to open the reports');
  await using browser = await launchBrowser(program);
  const { page, complaints } = await watchedPage(browser);
  await page.goto(pathToFileURL(join(project.path, path)).href);
  const chart = page.locator('figure canvas:visible').first();
  await chart.scrollIntoViewIfNeeded();
  const hasInk = (canvas: Canvas): boolean => canvas.toDataURL() !== canvas.cloneNode().toDataURL();
  await expect.poll(() => chart.evaluate(hasInk)).toBe(true);
  expect(complaints).toEqual([]);
  return await page.locator('body').innerText();
}

/** What a function that runs in the browser needs of a canvas element. */
interface Canvas {
  cloneNode(): Canvas;
  toDataURL(): string;
}
