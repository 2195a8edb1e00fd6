// The side of the thread executor that runs in a worker thread.
import { parentPort } from 'node:worker_threads';
import { messageOf } from '../../../core/message-of.ts';
import type { Plan } from '../../../core/run/run.ts';
import { type Builds, adoptBuilds } from '../../../worlds/simulator/go/build.ts';
import type { TaskEnding } from './executor.ts';

type Task = (plan: Plan, input: never, report: (interim: unknown) => void) => Promise<unknown>;

/**
 * What a thread can do with a plan, by name. `run` simulates and reduces it. Inputs and results are copied
 * between threads, so they must be plain data.
 */
export type Tasks = Readonly<Record<string, Task> & { run: Task }>;

export interface TaskMessage {
  readonly name: string;
  readonly plan: Plan;
  readonly input: unknown;
  /** The programs that the main thread has built. */
  readonly builds: Builds;
}

export type TaskResponse =
  | TaskEnding<unknown>
  | { readonly kind: 'interim'; readonly value: unknown };

/** Responds to each message with any number of interim results, and then with one `TaskEnding`. */
export function serveTasks(tasks: Tasks): void {
  parentPort?.on('message', (message: TaskMessage) => {
    void perform(tasks, message).then(respond);
  });
}

function respond(response: TaskResponse): void {
  parentPort?.postMessage(response);
}

async function perform(
  tasks: Tasks,
  { name, plan, input, builds }: TaskMessage,
): Promise<TaskEnding<unknown>> {
  try {
    adoptBuilds(builds);
    const report = (value: unknown): void => respond({ kind: 'interim', value });
    return { kind: 'done', value: await (tasks[name] as Task)(plan, input as never, report) };
  } catch (thrown) {
    // The original may have a cause that cannot be copied.
    const error = new Error(messageOf(thrown));
    if (thrown instanceof Error && thrown.stack !== undefined) error.stack = thrown.stack;
    return { kind: 'failed', error };
  }
}
