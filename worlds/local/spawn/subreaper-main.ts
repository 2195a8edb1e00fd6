// cspell:ignore ECHILD waitpid
/*
 * The parent of a local node on Linux. It adopts the node's orphans, reaps each process as it exits,
 * and ends when none is left. If it cannot start the command, it exits without a report.
 */
import { spawn } from 'node:child_process';
import { closeSync, readFileSync, writeSync } from 'node:fs';
import { dlopen } from 'node:ffi';
import { type SpawnRequest, type SubreaperReport, channelFd, logFd } from './messages.ts';

const { functions: libc } = dlopen(null, {
  prctl: { arguments: ['int32', 'uint64', 'uint64', 'uint64', 'uint64'], return: 'int32' },
  waitpid: { arguments: ['int32', 'buffer', 'int32'], return: 'int32' },
});

/** `PR_SET_CHILD_SUBREAPER` of prctl(2). */
const setChildSubreaper = 36;

function report(message: SubreaperReport): void {
  try {
    writeSync(channelFd, `${JSON.stringify(message)}\n`);
  } catch {
    // dtest has ended, and left the cluster running.
  }
}

/** Blocks until waitpid fails with ECHILD. The event loop must not run, or it would reap the command. */
function reapAll(leader: number): void {
  const status = new Int32Array(1);
  for (let pid = 0; pid >= 0;) {
    pid = libc.waitpid(-1, status, 0);
    if (pid === leader) report({ status: status[0] ?? 0 });
  }
}

const request = JSON.parse(readFileSync(channelFd, 'utf8')) as SpawnRequest;
const [file = '', ...parameters] = request.command;
if (libc.prctl(setChildSubreaper, 1n, 0n, 0n, 0n) !== 0) process.exit(1);
const { pid } = spawn(file, parameters, {
  cwd: request.directory,
  env: request.environment,
  detached: true,
  stdio: [0, 1, logFd],
});
if (pid === undefined) process.exit(1);
report({ pid });
// Only the node may keep its streams open.
for (const fd of [0, 1, logFd]) closeSync(fd);
reapAll(pid);
process.exit(0);
