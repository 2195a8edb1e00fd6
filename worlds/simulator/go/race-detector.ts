// cspell:ignore ldflags gcflags checkptr
// Builds a Go program with the race detector, for the Go guest.
//
// `go build -race` needs cgo, which would change the program: packages choose other files with cgo, and their
// C code would make real system calls. So this passes the flags of `-race` to the compiler and the linker
// itself, and guest/runtime/sim_race_amd64.s stands in for the C library.
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { UsageError, messageOf } from '../../../core/failure.ts';
import { overwriteInside } from '../../../core/host/files.ts';
import { type BuiltProgram, buildGoProgram, findToolchain } from '../../../core/host/go-build.ts';
import { type Build, type GoOptions, readGoFlags } from '../../../core/host/go-command.ts';
import type { GoPackage } from '../../../core/system/system.ts';
import { runAlone } from '../linux/run-alone.ts';
import { createGoGuest } from './guest.ts';
import { type PreparedToolchain, outsideModules, prepareToolchain } from './toolchain.ts';

/** Which seeds of a program look for data races. */
export type RaceDetection =
  | { readonly seeds: 'none'; /** A clause. */ readonly reason: string }
  | {
      readonly seeds: 'some' | 'all';
      /** Absent until a command needs it, and for a program with cgo, whose only build has the detector. */
      readonly program?: BuiltProgram;
    };

/** Follows `-race` in `GOFLAGS`. `obstacle` says why the detector cannot run, if that is known. */
export function chooseSeeds(source: GoPackage, obstacle: string | undefined): RaceDetection {
  const seeds = readRaceFlag(source);
  if (seeds === 'none') return { seeds, reason: 'GOFLAGS has -race=false' };
  return obstacle === undefined ? { seeds } : giveUp({ seeds }, obstacle);
}

/** The native guest runs whatever `go build` has made of the user's flags. */
export function chooseForCgo(source: GoPackage): RaceDetection {
  if (readRaceFlag(source) === 'all') return { seeds: 'all' };
  return { seeds: 'none', reason: 'a program with cgo has the detector only with GOFLAGS=-race' };
}

export function readRaceFlag(source: GoPackage): RaceDetection['seeds'] {
  const flag = readGoFlags(source).findLast(({ name }) => name === 'race');
  if (flag === undefined) return 'some';
  return /^(?:1|t|true)$/i.test(flag.value) ? 'all' : 'none';
}

/** A test that was asked to look for races in every seed must not pass without that. */
function giveUp({ seeds }: RaceDetection, reason: string): RaceDetection {
  if (seeds !== 'all') return { seeds: 'none', reason };
  throw new UsageError(
    `expected the race detector, as -race in GOFLAGS asks, but ${reason}; remove that flag, or use --world local`,
  );
}

const maxDetailLength = 300;

export function* addDetector(source: GoPackage, wanted: RaceDetection): Build<RaceDetection> {
  if (wanted.seeds === 'none') return wanted;
  const toolchain = yield* prepareToolchain(findToolchain(source));
  const options = addDetectorFlags(toolchain.options, source);
  try {
    yield* testDetector(toolchain, options);
    return { ...wanted, program: yield* buildGoProgram(source, options) };
  } catch (error) {
    const detail = messageOf(error).replaceAll(/\s+/g, ' ').slice(0, maxDetailLength);
    return giveUp(wanted, `the build with the race detector failed: ${detail}`);
  }
}

function addDetectorFlags(options: GoOptions, source: GoPackage): GoOptions {
  const given = readGoFlags(source);
  // A flag of the command replaces that of GOFLAGS.
  const extend = (name: string, separator: string, added: string): string => {
    const own = given.findLast((flag) => flag.name === name)?.value ?? '';
    return `-${name}=${[own, added].filter(Boolean).join(separator)}`;
  };
  const flags = [
    // The counters of coverage would either race or, if they were atomic, order all goroutines.
    '-cover=false',
    extend('tags', ',', 'race'),
    extend('ldflags', ' ', '-race'),
    // The checks of unsafe pointers that come with `-race` would end programs that have no race.
    '-gcflags=all=-race -d=checkptr=0',
    // This package is a part of the runtime, which the detector must not see.
    '-gcflags=internal/runtime/host=',
  ];
  return { ...options, flags: [...(options.flags ?? []), ...flags] };
}

/** Throws unless the detector reports a race, and nothing else. A silent detector would pass every program. */
function* testDetector({ cache }: PreparedToolchain, options: GoOptions): Build<void> {
  const passedFile = 'tested-races';
  if (existsSync(join(cache, passedFile))) return;
  const env = { ...options.env, ...outsideModules };
  const source = { directory: cache, path: 'race-test.go' };
  const { path } = yield* buildGoProgram(source, { ...options, env });
  const { code, log } = runAlone(createGoGuest(path, { detectsRaces: true }), 1);
  const reports = log.split('WARNING: DATA RACE').slice(1);
  if (code !== 0 || reports.length !== 1 || !log.includes('main.race()'))
    throw new Error(
      `its self-test expected one report, got ${reports.length} and the exit code ${String(code)}`,
    );
  overwriteInside(cache, passedFile, '');
}
