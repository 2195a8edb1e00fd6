// A worker thread that simulates the runs of a search, and saves nothing.
import { parentPort } from 'node:worker_threads';
import { messageOf } from '../../core/failure.ts';
import type { Plan } from '../../core/run/run.ts';
import { type Attempt, summarizeAttempt } from '../../diagnosis/bugs/attempts.ts';
import { type Builds, adoptBuilds } from '../../worlds/simulator/go/build.ts';
import { simulate } from '../plan/simulate.ts';

export type AttemptResponse =
  | { readonly kind: 'simulated'; readonly attempt: Attempt }
  | { readonly kind: 'failed'; readonly message: string };

parentPort?.on('message', ({ plan, builds }: { readonly plan: Plan; readonly builds: Builds }) => {
  adoptBuilds(builds);
  void simulateAttempt(plan).then((response) => parentPort?.postMessage(response));
});

async function simulateAttempt(plan: Plan): Promise<AttemptResponse> {
  try {
    return { kind: 'simulated', attempt: summarizeAttempt((await simulate(plan)).results) };
  } catch (error) {
    return { kind: 'failed', message: messageOf(error) };
  }
}
