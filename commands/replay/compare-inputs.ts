// Says why a simulated replay is another run than the saved one, by comparing what both have read.
import { type JsonObject, isObject } from '../../core/json.ts';
import { commandInput, directoryInput } from '../../worlds/simulator/linux/launch-inputs.ts';

const maxDifferences = 3;

/**
 * Lists the first inputs that differ between two runs, the likeliest causes first. A run reads other
 * files once it has diverged, so a file that only one of them read comes after those that changed.
 */
export function listInputDifferences(saved: JsonObject, replayed: JsonObject): string[] {
  const otherProcessor = describeOtherProcessor(saved, replayed);
  if (otherProcessor !== undefined) return [otherProcessor];
  const programs = compareHashes(saved.programFiles, replayed.programFiles);
  const others = compareHashes(saved.otherFiles, replayed.otherFiles);
  const listings = compareHashes(saved.listedDirectories, replayed.listedDirectories);
  const launch = compareHashes(saved.launchInputs, replayed.launchInputs);
  const describeAdded = (path: string): string => `this replay read ${path}, but that run did not`;
  return [
    ...[...programs.changed, ...others.changed].map((path) => `${path} has changed since that run`),
    ...programs.added.slice(0, 1).map(describeAdded),
    ...[...launch.changed, ...launch.added, ...launch.removed].map(
      (name) => `${nameInput(name)} was different in that run`,
    ),
    ...listings.changed.map(
      (path) =>
        `a file has been added to or removed from ${nameDirectory(path)}, which the program lists`,
    ),
    ...others.added.slice(0, 1).map(describeAdded),
    ...[...programs.removed, ...others.removed]
      .slice(0, 1)
      .map((path) => `that run read ${path}, but this replay did not`),
  ].slice(0, maxDifferences);
}

/**
 * Says that a program's run was made on another kind of processor, if it was. Every binary then differs
 * too, which is no edit. A simulated protocol has the same run everywhere.
 */
export function describeOtherProcessor(saved: JsonObject, now: JsonObject): string | undefined {
  const [before, after] = [saved, now].map(nameProcessor);
  const hasProgram = saved.go !== undefined || saved.programFiles !== undefined;
  if (!hasProgram || before === undefined || after === undefined || before === after)
    return undefined;
  return `that run was made on ${before} and this one on ${after}, where its seed usually gives another run`;
}

/** `platform` is like `linux x64`. */
function nameProcessor({ platform }: JsonObject): string | undefined {
  const arch = typeof platform === 'string' ? platform.split(' ')[1] : undefined;
  return arch === 'x64' ? 'x86-64' : arch;
}

/** Names the commits of two runs, if both have one and they differ. */
export function describeCommits(saved: JsonObject, replayed: JsonObject): string[] {
  const before = saved.commit;
  const now = replayed.commit;
  if (typeof before !== 'string' || typeof now !== 'string' || before === now) return [];
  return [
    `that run was made at commit ${before.slice(0, 10)}, and this one at ${now.slice(0, 10)}`,
  ];
}

/** Says that the commit of a saved run is not the code that it tested, if it had edits. */
export function describeUncommitted({ uncommitted }: JsonObject): string[] {
  if (!Array.isArray(uncommitted) || uncommitted.length === 0) return [];
  const names = uncommitted.slice(0, maxDifferences).map(String).join(', ');
  const others = uncommitted.length > maxDifferences ? ' and other files' : '';
  return [`that run had uncommitted edits in ${names}${others}`];
}

function nameDirectory(path: string): string {
  return path === '.' ? 'the working directory' : `the directory ${path}`;
}

function nameInput(name: string): string {
  return name === commandInput || name === directoryInput ? name : `the variable ${name}`;
}

type Differences = Readonly<Record<'changed' | 'added' | 'removed', readonly string[]>>;

/** A fact that was not recorded is no difference. */
function compareHashes(before: unknown, now: unknown): Differences {
  if (!isObject(before) || !isObject(now)) return { changed: [], added: [], removed: [] };
  const names = Object.keys(now);
  return {
    changed: names.filter((name) => Object.hasOwn(before, name) && before[name] !== now[name]),
    added: names.filter((name) => !Object.hasOwn(before, name)),
    removed: Object.keys(before).filter((name) => !Object.hasOwn(now, name)),
  };
}
