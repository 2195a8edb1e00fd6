import { readlinkSync } from 'node:fs';
import { basename } from 'node:path';
import { parentPort } from 'node:worker_threads';
import { execa } from 'execa';
import { procPath } from '../../../../core/host/platform.ts';
import type { ThreadCommand, ThreadReport, ThreadJob } from '../job.ts';
import { loadJobSystem } from '../look-up-system.ts';
import { type PreparedRound, prepareRound } from './round.ts';

let round: PreparedRound | null = null;

const send = (report: ThreadReport): void => parentPort?.postMessage(report);
const fail = (error: unknown): void =>
  send({ kind: 'failed', message: error instanceof Error ? describe(error) : String(error) });

parentPort?.on('message', (command: ThreadCommand) => {
  try {
    handleCommand(command);
  } catch (error) {
    fail(error);
  }
});

function handleCommand(command: ThreadCommand): void {
  switch (command.kind) {
    case 'prepare':
      prepare(command.job).then(() => send({ kind: 'prepared' }), fail);
      return;
    case 'go':
      round?.go(command.fromNs, command.untilNs).then((summary) => {
        round = null;
        send({ kind: 'done', summary });
      }, fail);
      return;
    case 'addresses':
      round?.moveTo(command.nodes);
      return;
    case 'stop':
      round?.stop();
  }
}

async function prepare(job: ThreadJob): Promise<void> {
  if (job.cpus !== undefined) await pinThisThread(job.cpus);
  round = prepareRound(job, await loadJobSystem(job), {
    onProgress: (ok, errors) => send({ kind: 'progress', ok, errors }),
    onError: fail,
  });
  await round.prepared;
}

function describe(error: Error): string {
  const { message, cause } = error;
  return cause instanceof Error ? `${message} (${cause.message})` : message;
}

/** Restricts the calling thread, and the threads that it starts later, to these CPUs. Linux only. */
async function pinThisThread(cpus: readonly number[]): Promise<void> {
  // An asynchronous call would run in the thread pool, and name one of its threads.
  const threadId = basename(readlinkSync(procPath('thread-self')));
  await execa('taskset', ['--pid', '--cpu-list', cpus.join(','), threadId]);
}
