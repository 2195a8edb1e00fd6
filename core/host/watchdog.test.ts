import { existsSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, it, onTestFinished } from 'vitest';
import { eventually } from '../testing/eventually.ts';

it.for([
  'process.kill(-process.pid, "SIGKILL")',
  'process.kill(-process.pid, "SIGINT")',
  'process.exit()',
  '// an empty event loop',
])('the watchdog kills children and runs the pending commands after %s', async (ending) => {
  const directory = mkdtempSync(join(tmpdir(), 'dtest-watchdog-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const name = `it's "$HOME";\n*`;
  const program = `import { spawn } from 'node:child_process';
import { killAfterExit, runAfterExit } from '${new URL('watchdog.ts', import.meta.url).href}';
const [canceled, pending] = process.argv.slice(1);
runAfterExit(['touch', canceled])[Symbol.dispose]();
runAfterExit(['touch', pending]);
runAfterExit(['touch', canceled])[Symbol.dispose]();
const leader = spawn('sh', ['-c', 'sleep 300 & kill -STOP $$'], { detached: true, stdio: 'inherit' });
for (const child of [leader, spawn('sleep', ['300'], { stdio: 'inherit' })]) {
  killAfterExit(child);
  child.unref();
}
${ending}`;
  const args = ['-e', program, join(directory, 'canceled'), join(directory, name)];
  // This resolves only when all descendants have closed their output.
  const { stderr } = await execa(process.execPath, args, { detached: true, reject: false });
  expect(stderr).toBe('');
  await eventually('the command to run', () => existsSync(join(directory, name)));
  expect(readdirSync(directory)).toEqual([name]);
});
