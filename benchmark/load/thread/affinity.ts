import { readlinkSync } from 'node:fs';
import { basename } from 'node:path';
import { execa } from 'execa';
import { procPath } from '../../../core/platform.ts';

/** Restricts the calling thread, and the threads that it starts later, to these CPUs. Linux only. */
export async function pinThisThread(cpus: readonly number[]): Promise<void> {
  // An asynchronous call would run in the thread pool, and name one of its threads.
  const threadId = basename(readlinkSync(procPath('thread-self')));
  await execa('taskset', ['--pid', '--cpu-list', cpus.join(','), threadId]);
}
