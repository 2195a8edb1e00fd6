/* Combines the commands of different programs that form one cluster, such as a gateway and its stores. */
import type { StartCommand } from './settings.ts';

type Group = readonly StartCommand[];

/**
 * Merges the groups of one file that can run side by side, and that share a code block or name each
 * other's ports. Two ways to start the same node have the same port, and so stay apart.
 */
export function mergePrograms(
  groups: readonly Group[],
  all: readonly StartCommand[],
  listOwnPorts: (command: StartCommand) => readonly number[],
): readonly Group[] {
  const usesPortOf = (user: Group, owner: Group): boolean =>
    owner
      .flatMap(listOwnPorts)
      .some((port) => user.some(({ source }) => source.includes(`:${port}`)));
  const belongTogether = (one: Group, other: Group): boolean =>
    one.every(({ program }) => program.join() !== other[0]?.program.join()) &&
    haveDistinctPorts([...one, ...other].map(listOwnPorts)) &&
    (one.some(({ block }) => block === other[0]?.block) ||
      usesPortOf(one, other) ||
      usesPortOf(other, one));
  const merged: Group[] = [];
  for (const group of groups) {
    const at = merged.findIndex((each) => belongTogether(each, group));
    const together = merged[at];
    if (together === undefined) merged.push(group);
    else merged[at] = all.filter((each) => together.includes(each) || group.includes(each));
  }
  return merged;
}

/** A command may also state the port of another node, so those with the fewest choose first. */
function haveDistinctPorts(candidates: readonly (readonly number[])[]): boolean {
  const taken = new Set<number>();
  for (const ports of candidates.toSorted((one, other) => one.length - other.length)) {
    const free = ports.find((port) => !taken.has(port));
    if (free === undefined) return false;
    taken.add(free);
  }
  return true;
}
