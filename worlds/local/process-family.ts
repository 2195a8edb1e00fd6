import { randomUUID } from 'node:crypto';
import { type ProcessEntry, processTable } from './process-table.ts';
import { addDescendants } from './process-tree.ts';
import { readEnvironments } from './run-mark.ts';

const variable = 'DTEST_START';

/**
 * The processes of one start of a node, which every fault must reach: the command's process, its
 * group, every process that its subreaper has adopted or that has inherited its mark, and all their
 * descendants. The mark is a variable of the environment, like that of a run. It finds a daemon where
 * there is no subreaper.
 */
export class ProcessFamily {
  readonly #mark = randomUUID();
  /**
   * Whether each process that has been seen belongs to the family. That never changes, so a member
   * stays one if it loses its parent or overwrites its environment.
   */
  #isMember = new Map<string, boolean>();

  /** The variables to start the command with. */
  get environment(): Readonly<Record<string, string>> {
    return { [variable]: this.#mark };
  }

  /** Lists the members. Pass the ID of the command's process or its subreaper only until it exits: it may be reused. */
  async list(leader: number | undefined, subreaper?: number): Promise<readonly ProcessEntry[]> {
    const all = await processTable.all();
    const known = this.#isMember;
    const unseen = all.filter((entry) => !known.has(identify(entry)));
    const environments = await readEnvironments(unseen.map(({ pid }) => pid));
    const members = addDescendants(
      all,
      (entry) =>
        entry.pid === leader ||
        entry.group === leader ||
        entry.parent === subreaper ||
        (known.get(identify(entry)) ??
          environments.get(entry.pid)?.includes(`${variable}=${this.#mark}`) === true),
    );
    // A process has no environment for a moment while it executes a program, so it is read again.
    const decided = all.filter(
      (entry) => known.has(identify(entry)) || environments.has(entry.pid),
    );
    this.#isMember = new Map([
      ...decided.map((entry) => [identify(entry), false] as const),
      ...members.map((entry) => [identify(entry), true] as const),
    ]);
    return members;
  }
}

function identify({ pid, startedAt }: ProcessEntry): string {
  return `${pid} ${startedAt}`;
}
