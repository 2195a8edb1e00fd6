// cspell:ignore shmget shmat shmctl rmid setsid
import { existsSync, mkdirSync, mkdtempSync, readFileSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, it, onTestFinished } from 'vitest';
import { getUserId } from '../../core/host/platform.ts';
import { eventually } from '../../core/testing/eventually.ts';
import { processTable } from '../../worlds/local/process-table.ts';
import { localWorld } from '../../worlds/local/world.ts';

/** Starts a daemon, and attaches shared memory in both processes. Logs the IDs, and then listens. */
const server = String.raw`
use IPC::SysV 'shmat'; use IO::Socket::INET; use POSIX 'setsid';
sub attach {
  my $id = 0 + shmget(0, 56, 0600);
  shmat($id, undef, 0);
  open(my $log, '>>', "$ENV{TMPDIR}/created");
  print $log "$$ $id\n";
}
pipe(my $ready, my $starting);
if (!fork) { setsid; exit if fork; attach; close $starting; sleep 300; exit }
close $starting; <$ready>; attach;
my $socket = IO::Socket::INET->new(LocalAddr => $ARGV[0], Listen => 9, ReuseAddr => 1);
sleep 300;`;

/** Runs a process that starts a node, kills, restarts and pauses it, and then executes `ending`. */
async function runOwner(ending: string, keep = false) {
  const directory = mkdtempSync(join(tmpdir(), 'dtest-leftovers-'));
  const stateDir = join(directory, `dtest-${getUserId()}`);
  const workDir = join(directory, 'work');
  const clean = () => localWorld(stateDir).clean({ isAlive: () => false, includeKept: true });
  onTestFinished(() => clean().then(() => rmSync(directory, { recursive: true })));
  mkdirSync(workDir);
  const options = { runId: 'run', owner: 'test', keep, nodes: ['n1'], settings: {}, workDir };
  const program = `import { loadWorld } from '${new URL('worlds.ts', import.meta.url).href}';
import { createLaunch, createTraits } from '${new URL('../../core/system/defaults.ts', import.meta.url).href}';
const command = ({ listen: { client } }) => ['perl', '-e', ${JSON.stringify(server)}, client.host + ':' + client.port];
const system = { name: 'daemons', traits: createTraits(), launch: createLaunch({ ports: [{ name: 'client', reachedBy: 'clients' }], command }) };
const cluster = await (await loadWorld('local')).start({ ...${JSON.stringify(options)}, system });
for (const action of ['kill', 'start', 'pause']) await cluster.nodes[0][action]();
${ending}`;
  const settings = { env: { TMPDIR: directory }, reject: false };
  expect((await execa(process.execPath, ['-e', program], settings)).stderr).toBe('');
  const created = readFileSync(join(directory, 'created'), 'utf8').trim().split('\n');
  expect(created).toHaveLength(4);
  const countLeftovers = async () => {
    const counts = { processes: 0, segments: 0, hasData: existsSync(join(workDir, 'n1')) };
    for (const [pid, id = ''] of created.map((line) => line.split(' '))) {
      if ((await processTable.look(Number(pid))) !== null) counts.processes++;
      if (await controlSegment(id, 'IPC_STAT')) counts.segments++;
    }
    return counts;
  };
  return {
    clean,
    countLeftovers,
    isCleaned: () => readdirSync(join(stateDir, 'runs')).length === 0,
  };
}

async function controlSegment(id: string, command: 'IPC_STAT' | 'IPC_RMID'): Promise<boolean> {
  const script = `use IPC::SysV '${command}'; exit !shmctl(${id}, ${command}, my $state)`;
  return !(await execa('perl', ['-e', script], { reject: false })).failed;
}

const nothing = { processes: 0, segments: 0, hasData: false };
const kill = 'process.kill(process.pid, "SIGKILL")';

it.for(['await cluster[Symbol.asyncDispose]()', kill])(
  'no process and no shared memory of a run remains after %s, but that of others does',
  async (ending) => {
    const { stdout: foreign } = await execa('perl', ['-e', 'print 0 + shmget(0, 56, 0600)']);
    onTestFinished(async () => {
      await controlSegment(foreign, 'IPC_RMID');
    });
    const { isCleaned, countLeftovers } = await runOwner(ending);
    await eventually('the record of the run to be removed', isCleaned);
    expect(await countLeftovers()).toEqual(nothing);
    expect(await controlSegment(foreign, 'IPC_STAT')).toBe(true);
  },
);

it('nothing of a run remains if its record is deleted when dtest is killed', async () => {
  const forget = `(await import('node:fs')).rmSync(process.env.TMPDIR + '/dtest-${getUserId()}', { recursive: true });`;
  const { countLeftovers } = await runOwner(forget + kill);
  await expect.poll(countLeftovers).toEqual(nothing);
});

it('a kept cluster outlives a killed dtest until it is cleaned', async () => {
  const { clean, countLeftovers } = await runOwner(kill, true);
  // The kill of the node has ended the daemon of its first start too.
  expect(await countLeftovers()).toEqual({ processes: 2, segments: 4, hasData: true });
  await clean();
  expect(await countLeftovers()).toEqual(nothing);
});
