// The entry point of the subprocess that checks histories for `check-process.ts`.
import { flushCompileCache } from 'node:module';
import { messageOf } from '../../core/failure.ts';
import type { CheckJob, ChildMessage, ParentMessage, TaskJob } from './check-process.ts';
import { checkSource } from './check-source.ts';
import { inputErrors } from '../../histories/check/input-errors.ts';
import type { CheckStep } from '../../histories/check/check-request.ts';
import { isAllocationFailure, retryWithLessMemory } from './out-of-memory.ts';
import { performTask } from './tasks.ts';

const minProgressIntervalMs = 50;

let controller = new AbortController();

// The cache is otherwise written on exit, and this process ends by a kill.
flushCompileCache();
// Ctrl-C reaches every process of the terminal. The parent decides what it means.
process.on('SIGINT', () => undefined);
process.on('disconnect', () => process.exit());
process.on('message', (message: ParentMessage) => {
  if (message.kind === 'stop') {
    controller.abort(new DOMException('stop', message.isTimeout ? 'TimeoutError' : 'AbortError'));
    return;
  }
  controller = new AbortController();
  void runJob(message, controller.signal).then(send);
});
send({ kind: 'ready' });

async function runJob(job: CheckJob | TaskJob, signal: AbortSignal): Promise<ChildMessage> {
  try {
    if (job.kind !== 'task') return await runCheck(job, signal);
    return { kind: 'done', result: await performTask(job.task, job.source, job.settings) };
  } catch (error) {
    if (isAllocationFailure(error)) return { kind: 'out-of-memory' };
    const name = error instanceof Error ? error.name : 'Error';
    const classIndex = inputErrors.findIndex((errorClass) => error instanceof errorClass);
    return { kind: 'failed', classIndex, name, message: messageOf(error) };
  }
}

async function runCheck(job: CheckJob, signal: AbortSignal): Promise<ChildMessage> {
  const check = job.kind === 'check' ? checkSource : retryWithLessMemory;
  let isFull = false as boolean;
  const result = await check(job.source, job.settings, {
    signal,
    onFull: () => {
      isFull = true;
    },
    onProgress: createProgressSender(),
  });
  return isFull ? { kind: 'out-of-memory' } : { kind: 'done', result };
}

/** A checker reports progress for every key, and a history may have a million keys. */
function createProgressSender(): (step: CheckStep) => void {
  let phase = '';
  let sentAtMs = 0;
  return (step) => {
    if (step.phase === phase && performance.now() - sentAtMs < minProgressIntervalMs) return;
    phase = step.phase;
    sentAtMs = performance.now();
    send({ kind: 'step', step });
  };
}

function send(message: ChildMessage): void {
  process.send?.(message);
}
