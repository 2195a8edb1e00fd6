import type { WallClockControl } from '../../core/cluster/cluster.ts';
import { messageOf } from '../../core/message-of.ts';
import { PreparationError } from '../../core/faults/preflight.ts';

export const faketimeFile = 'dtest-faketime';

/** The dynamic loader expands `$LIB` to the system's library directory. */
export const faketimeLibrary = '/usr/$LIB/faketime/libfaketimeMT.so.1';

/**
 * Whether to set wall clocks with libfaketime. Patching the vDSO is preferred, because it works for
 * every program.
 */
export function usesFaketime(canPatch: boolean): boolean {
  return !canPatch || process.env.DTEST_WALL_CLOCK === 'libfaketime';
}

/** Returns the environment variables that preload libfaketime into a process. */
export function faketimeEnvironment(directory: string): Record<string, string> {
  return {
    LD_PRELOAD: faketimeLibrary,
    FAKETIME_TIMESTAMP_FILE: `${directory}/${faketimeFile}`,
    FAKETIME_NO_CACHE: '1',
    // Otherwise timers would stall for as long as the clock was set back.
    FAKETIME_DONT_FAKE_MONOTONIC: '1',
  };
}

/**
 * A script that takes /proc directories, and prints whether each process has loaded the library and
 * whether it is a Go program.
 */
export const faketimeSurvey = `for each in "$@"; do
  grep -qs libfaketime "$each/maps" && echo loaded
  grep -qs 'Go buildinf:' "$each/exe" && echo go
done; true`;

export interface FaketimeAccess {
  /** Replaces a file in the directory that the node's environment refers to. */
  readonly put: (name: string, content: string) => Promise<void>;
  /** Whether the node is running and not paused. */
  readonly isAwake: () => Promise<boolean>;
  /** Runs `faketimeSurvey` on the node's processes, and returns its output. */
  readonly survey: () => Promise<string>;
}

/** Creates a wall clock control that writes the offset to libfaketime's file. */
export function createFaketimeClock(
  id: string,
  { put, isAwake, survey }: FaketimeAccess,
): WallClockControl {
  let isVerified = false;
  return {
    async setWallClock(aheadMs) {
      if (!isVerified && aheadMs !== 0 && (await isAwake())) {
        await tryFaketime(id, { survey });
        isVerified = true;
      }
      await put(faketimeFile, `${aheadMs < 0 ? '' : '+'}${aheadMs / 1000}\n`);
      return isVerified ? 1 : 0;
    },
  };
}

const patchRemedy =
  'run dtest on Linux on x86-64, where it needs no library (for containers, as root on the Docker host)';

/** What libfaketime prints before a program hangs or exits, and why. */
const clashes = [
  {
    line: /^libfaketime: .*clash with libfaketime/m,
    reason: 'clashes with one of its libraries, usually jemalloc',
  },
  {
    line: /^libfaketime: .*sem_open failed.*Permission denied/m,
    reason: 'fails in a process that switches to another user',
  },
];

/** Throws if a node's log shows that libfaketime keeps it from running. */
export function assertNoFaketimeClash(id: string, log: string): void {
  const clash = clashes.find(({ line }) => line.test(log));
  if (clash === undefined) return;
  throw new PreparationError(
    `${id} cannot run with libfaketime, which ${clash.reason}. Omit this fault, or ${patchRemedy}`,
  );
}

/** Rejects, with the reason and the remedy, unless a running node reads the time through libfaketime. */
export async function tryFaketime(
  id: string,
  { survey }: Pick<FaketimeAccess, 'survey'>,
): Promise<void> {
  const expected = `expected ${id} to use libfaketime, but`;
  const output = await survey().catch((cause: unknown) => {
    throw new Error(
      `${expected} could not check that with sh, env and grep (${messageOf(cause)}). Install them and libfaketime where the node runs, or ${patchRemedy}`,
      { cause },
    );
  });
  const found = output.split('\n');
  if (found.includes('go')) {
    throw new Error(
      `${expected} it is a Go program, which reads the time without the C library. Omit this fault, or ${patchRemedy}`,
    );
  }
  if (found.includes('loaded')) return;
  throw new Error(
    `${expected} it has not loaded ${faketimeLibrary}: the library is missing, or the program is linked statically. Install libfaketime where the node runs, or ${patchRemedy}`,
  );
}
