// One seed of a program can take minutes, and so can the repetition of its failure. A campaign therefore
// reports what its workers are doing, and not only what they have finished.
import type { Plan } from '../../core/run/run.ts';
import type { RunPool, SimulateAllOptions, SimulationJob } from './pool.ts';

/** Something that a campaign is doing with a seed. */
export interface CampaignTask extends Pick<Plan, 'workload' | 'system' | 'seed'> {
  readonly action: 'running' | 'repeating' | 'saving' | 'examining';
}

/** Returns a pool that reports its unfinished tasks whenever they change, the oldest first. */
export function watchTasks(
  pool: RunPool,
  onTasks: (tasks: readonly CampaignTask[]) => void,
): RunPool {
  const tasks = new Set<CampaignTask>();
  /** Returns the function that ends the task. */
  const begin = (action: CampaignTask['action'], { workload, system, seed }: Plan) => {
    const task = { action, workload, system, seed };
    onTasks([...tasks.add(task)]);
    return (): void => {
      if (tasks.delete(task)) onTasks([...tasks]);
    };
  };
  const confirm = pool.confirm?.bind(pool);
  const { experiments } = pool;
  return {
    countWorkers: pool.countWorkers,
    async simulateAll<Job extends SimulationJob>(
      jobs: Iterable<Job>,
      { onResult, onUnconfirmed, ...options }: SimulateAllOptions<Job>,
    ) {
      const ends = new Map<Job, () => void>();
      function* beginEach(): Generator<Job> {
        for (const job of jobs) {
          ends.set(job, begin('running', job.plan));
          yield job;
        }
      }
      try {
        await pool.simulateAll(beginEach(), {
          ...options,
          onUnconfirmed(job, digest) {
            ends.get(job)?.();
            ends.set(job, begin('repeating', job.plan));
            onUnconfirmed?.(job, digest);
          },
          onResult(job, ...result) {
            ends.get(job)?.();
            ends.delete(job);
            return onResult(job, ...result);
          },
        });
      } finally {
        for (const end of ends.values()) end();
      }
    },
    save: (plan, options) => pool.save(plan, options).finally(begin('saving', plan)),
    ...(confirm && {
      confirm: (plan, digest, save) =>
        confirm(plan, digest, save).finally(begin('repeating', plan)),
    }),
    experiments: experiments && {
      shorten: (plan, cut) => experiments.shorten(plan, cut).finally(begin('examining', plan)),
      annotate: (plan, annotation) =>
        experiments.annotate(plan, annotation).finally(begin('saving', plan)),
    },
    [Symbol.asyncDispose]: () => pool[Symbol.asyncDispose](),
  };
}
