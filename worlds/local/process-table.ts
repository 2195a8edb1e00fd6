import { readFileSync } from 'node:fs';
import { readFile, readdir } from 'node:fs/promises';
import { execa } from 'execa';
import { isLinux, procPath } from '../../core/host/platform.ts';

/** The current state of a live process. Zombies are excluded. */
export interface ProcessEntry {
  readonly pid: number;
  readonly parent: number;
  /** The process group ID. */
  readonly group: number;
  readonly isStopped: boolean;
  /**
   * The start time, in a platform-specific format. PIDs are reused, but a PID with its start time
   * is unique.
   */
  readonly startedAt: string;
}

/** The processes on this machine. */
export interface ProcessTable {
  look(pid: number): Promise<ProcessEntry | null>;
  all(): Promise<readonly ProcessEntry[]>;
}

/** The process table of Linux, from /proc (proc(5)). */
export function procTable(): ProcessTable {
  let bootId: Promise<string> | undefined;
  const boot = (): Promise<string> =>
    (bootId ??= readFile(procPath('sys/kernel/random/boot_id'), 'utf8').then((text) =>
      text.trim(),
    ));
  const look = async (pid: number): Promise<ProcessEntry | null> => {
    const stat = readStat(pid);
    return stat === null ? null : parseStat(stat, await boot());
  };
  return {
    look,
    all: async () => {
      const pids = (await readdir(procPath())).filter((name) => /^\d+$/.test(name)).map(Number);
      return present(await Promise.all(pids.map(look)));
    },
  };
}

/**
 * Reads synchronously: /proc needs no disk access, and the thread pool would cost several times as
 * much.
 */
function readStat(pid: number): string | null {
  try {
    return readFileSync(procPath(`${pid}/stat`), 'utf8');
  } catch {
    return null;
  }
}

/**
 * Parses /proc/PID/stat. The name in parentheses may contain any character, so fields are counted
 * from the last parenthesis. Field 3 is the state, 5 the group, and 22 the start time in clock
 * ticks since boot.
 */
function parseStat(stat: string, bootId: string): ProcessEntry | null {
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  const [state = '', parent, group] = fields;
  if ('ZXx'.includes(state)) return null;
  return {
    pid: Number.parseInt(stat, 10),
    parent: Number(parent),
    group: Number(group),
    isStopped: state === 'T' || state === 't',
    startedAt: `${fields[19] ?? ''} ticks after boot ${bootId}`,
  };
}

/**
 * The process table of other Unix systems, from ps(1). Start times have a resolution of one second.
 */
export function psTable(): ProcessTable {
  const runPs = async (selection: readonly string[]): Promise<ProcessEntry[]> => {
    const columns = ['-o', 'pid=,ppid=,pgid=,stat=,lstart='];
    const env = { LC_ALL: 'C', TZ: 'UTC' };
    // ps exits with code 1 if no process matches.
    const { stdout } = await execa('ps', [...columns, ...selection], { env, reject: false });
    return present(stdout.split('\n').map(parsePsLine));
  };
  return {
    look: async (pid) => (await runPs(['-p', String(pid)]))[0] ?? null,
    all: () => runPs(['-ax']),
  };
}

function parsePsLine(line: string): ProcessEntry | null {
  const match = /^\s*(\d+)\s+(\d+)\s+(\d+)\s+(\S+)\s+(.*\S)/.exec(line);
  const [, pid, parent, group, state = '', startedAt = ''] = match ?? [];
  if (match === null || state.startsWith('Z')) return null;
  return {
    pid: Number(pid),
    parent: Number(parent),
    group: Number(group),
    isStopped: state.startsWith('T'),
    startedAt,
  };
}

function present<T>(items: readonly (T | null)[]): T[] {
  return items.filter((item) => item !== null);
}

export const processTable: ProcessTable = isLinux() ? procTable() : psTable();
