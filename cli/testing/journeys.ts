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
import { listCommands, readPage, readReadmeCommands } from './printed-commands.ts';
import { type Project, setUpProjects } from './project.ts';
import { commit, createRepository, runWorkflow } from './workflow.ts';

/**
 * Defines a test for each main use, from the installation to the report. `world` is the one that dtest must choose.
 * Where the README and a guide show the same use, `local` follows the README and `docker` the guide.
 */
export function defineJourneys(world: 'docker' | 'local'): void {
  const createProject = setUpProjects({ hasDocker: world === 'docker' });
  const readPlan = (project: Project): Plan =>
    (JSON.parse(project.read('store/latest/test.json')) as { plan: Plan }).plan;
  const readme = readReadmeCommands();
  let failedJob: Project | undefined;

  it('a default run is valid under partitions and kills', async () => {
    const project = await createProject('run');
    // npm builds the package from a git URL, which is too slow to do twice.
    await (world === 'local' ? installFromGit(project) : project.run('npm install "$TARBALL"'));
    const [, setPath, ...afterInstalling] = listCommands('docs/install.md');
    expect(afterInstalling).toEqual([readme.run]);
    const commands =
      world === 'local'
        ? { raft: readme.firstRun }
        : { raft: readme.run, paxos: `${readme.run} --system paxos` };
    for (const [system, command] of Object.entries(commands)) {
      const output = await project.run(`${setPath}\n${command}`);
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
    const green = await runWorkflow(project, 'correctness.yml', { TIME: '20s' });
    expect(green.exitCodes, green.output).toEqual([0]);
    expect(readPlan(project).world).toBe(world);
    expect(green.summary).toMatch(/^## ✅/mu);
    expect(project.read('junit.xml')).not.toContain('<failure');

    await commit(project, configure({ reads: 'local' }));
    const red = await runWorkflow(project, 'correctness.yml', { TIME: '10s' });
    expect(red.exitCodes, red.output).toEqual([1]);
    expect(red.output).toMatch(/^::error .*not linearizable/m);
    expect(red.summary).toMatch(/^## ❌/mu);
    expect(project.read('junit.xml')).toContain('<failure');
    failedJob = project;
  });

  it('a project that uses pnpm goes from a failed job to a replay of the fix', async () => {
    const project = await createProject('reproduce');
    await project.run('npx --yes pnpm@10.20.0 add --save-dev "$TARBALL"');
    await (world === 'local'
      ? reproduceAsInReadme(project)
      : reproduceAsInGuide(project, failedJob));
    expect(readPlan(project).world).toBe(world);
    expect(await openPage(project, 'failed-run/report.html')).toContain('cannot be linearized');
  });

  it('a benchmark compares Raft with Paxos in charts', async () => {
    const project = await createProject('compare');
    await project.run('cp -R "$TEMPLATE"/. .');
    // Without the preset, an inconclusive comparison continues for up to twenty minutes.
    const command = world === 'local' ? readme.bench : 'dtest bench raft paxos --quick';
    expect(await project.run(command)).toContain('throughput');
    const { rounds, cells } = JSON.parse(project.read('store/latest/bench.json')) as Bench;
    expect(cells.slice(0, 2)).toMatchObject([
      { system: 'raft', world },
      { system: 'paxos', world },
    ]);
    expect(rounds.map(({ verdict }) => verdict.valid)).toEqual(
      Array(4 * cells.length).fill('valid'),
    );
    const charts = globSync(join(project.path, 'store/latest/charts/*.png'));
    expect(charts).toContainEqual(expect.stringContaining('rate-over-time'));
    const vectors = globSync(join(project.path, 'store/latest/charts/*.svg'));
    expect(vectors).toHaveLength(charts.length);
    for (const chart of charts) expect(await inkInTitle(chart), chart).toBeGreaterThan(1000);
    expect(await openPage(project, 'store/latest/bench-report.html')).toMatch(/raft[^]*paxos/);
  });

  if (world === 'local') defineExamples(createProject);
}

/** Defines the tests of the printed commands that name their world. */
function defineExamples(createProject: (name: string) => Promise<Project>): void {
  const readme = readReadmeCommands();

  it("the README's system file finds the race and the lost write in its example", async () => {
    const project = await createProject('own-system');
    await project.run('cp -R "$TEMPLATE"/node_modules .');
    await project.write({
      'server.js': readPage('examples/key-value/server.js'),
      'kv.system.ts': /^```ts\n([^]*?)^```/m.exec(readPage('README.md'))?.[1] ?? '',
    });
    expect(await project.run(readme.tryOwnSystem)).toContain('the system file works');
    expect(await project.run(readme.ownSystem, 1)).toContain('not linearizable');
    expect(await project.run(readme.campaign, 1)).toContain('dropped the unsynced file');
  });

  it('the first tutorial finds, replays and shrinks a stale read', async () => {
    const project = await createProject('first-run');
    await project.run('cp -R "$TEMPLATE"/. .');
    const [passing, ...failing] = listCommands('docs/tutorials/first-run.md');
    expect(passing).toBe(readme.run);
    expect(failing).toHaveLength(3);
    for (const command of failing) expect(await project.run(command, 1)).toContain('stale read');
  });
}

async function reproduceAsInReadme(project: Project): Promise<void> {
  const { gate, keepRun, replay, confirmFix } = readReadmeCommands();
  expect(await project.run(gate, 1)).toContain('not linearizable');
  expect(project.read('junit.xml')).toContain('<failure');
  await project.run(keepRun);
  expect(await project.run(replay, 1)).toMatch(/failed \d of 4 times/);
  expect(await project.run(confirmFix)).toMatch(/times before, and 0 of \d+ now/);
}

async function reproduceAsInGuide(project: Project, failedJob?: Project): Promise<void> {
  if (failedJob === undefined) throw new Error('expected the run of the previous test');
  await project.run(`cp -RL '${failedJob.path}/store/latest' failed-run
      rm -rf failed-run/report.html failed-run/charts`);
  rmSync(failedJob.path, { recursive: true });
  const [check, report, measure, shrink, confirm, ...others] = readGuideCommands();
  expect(others).toEqual([]);
  expect(await project.run(`${check}`, 1)).toContain('INVALID');
  await project.run(`${report}`);
  expect(await project.run(`${measure}`, 1)).toContain('not linearizable');
  expect(await project.run(`${shrink}`, 1)).toMatch(/^shrunk /m);
  // Two passes are too few to confirm a fix. The README's journey has enough.
  const passed = await project.run(`${confirm} --budget 1`, 2);
  for (const text of [passed, project.read('junit.xml'), project.read('summary.md')])
    expect(text).toMatch(/failed 1 of 1 times before, and 0 of \d now/);
}

/** Returns the commands of the guide on reproducing a failure, with fewer repetitions. */
function readGuideCommands(): string[] {
  return listCommands('docs/bugs.md').map((command) =>
    command.replace('--times 5', '--times 1').replace('--budget 5m', '--budget 2'),
  );
}

/** Installs dtest from a git URL, and expects the same package as from the tarball. */
async function installFromGit(project: Project): Promise<void> {
  const { url } = await repositoryIn(project.path);
  // The repository must belong to the project's user.
  await project.write({});
  const [allowGit] = listCommands('docs/install.md');
  await project.run(`${allowGit}\nnpm install --save-dev '${url}'`);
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
  const hasInk = (canvas: HTMLCanvasElement): boolean => {
    const blank = canvas.cloneNode() as HTMLCanvasElement;
    return canvas.toDataURL() !== blank.toDataURL();
  };
  await expect.poll(() => chart.evaluate(hasInk)).toBe(true);
  expect(complaints).toEqual([]);
  return await page.locator('body').innerText();
}
