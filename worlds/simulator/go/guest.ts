// Go as a guest of the simulated Linux.
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { parseGoStacks } from '../../../core/simulation/stacks.ts';
import { UnsupportedUse } from '../../../core/simulation/unsupported-use.ts';
import { installFiles, virtualPaths } from '../linux/files/initial-files.ts';
import type { Guest } from '../linux/guest.ts';
import { GoProcess, type Runtime } from './process.ts';
import type { CoverageDump } from './coverage.ts';
import { addLockHolders } from './lock-holders.ts';
import type { LockSites } from './lock-sites.ts';
import { type GoSources, prepareDelve } from './delve.ts';

export interface GoGuestOptions {
  /** Absent unless the program is a node. */
  readonly sources?: GoSources;
  /** Absent if no goroutine ever stalls. */
  readonly lockSites?: LockSites | undefined;
  /** Gets the places of two calls that take the same locks in opposite orders. */
  readonly onLockOrder?: (places: string) => void;
  readonly onCoverage?: (dump: CoverageDump) => void;
  /** Whether the program was built with the race detector. */
  readonly detectsRaces?: boolean;
}

/** The first argument of the requests that guest/host/host.go adds. */
const ownRequests = ['lockSite', 'coverMetadata', 'coverCounters', 'lockOrder'] as const;
const maxFrames = 12;

/** `executable` must have been built with the overlay. */
export function createGoGuest(executable: string, options: GoGuestOptions = {}): Guest {
  const runtime = createRuntime(options);
  return {
    install: (files, installation) => installFiles(files, { ...installation, executable }),
    start(given) {
      const [program, ...args] = given.command;
      if (program !== virtualPaths.program) {
        throw new UnsupportedUse(
          `expected the command of ${given.machine.hostname} to begin with \`program\`, got "${String(program)}"; the simulator runs only the package in \`go\`, so remove that field or use --world local`,
        );
      }
      // The program inherits no variable, because they differ between machines.
      const environment = {
        // Heaps are small and short-lived, so collecting them often only costs time.
        GOGC: '400',
        HOME: virtualPaths.home,
        ...given.environment,
        GOMAXPROCS: '1',
        // The detector would create its own log on the real machine.
        ...(options.detectsRaces === true && {
          GORACE: `${given.environment.GORACE ?? ''} log_path=stderr`,
        }),
      };
      const channel = given.launcher.start({ executable, args, environment });
      return new GoProcess({ ...given, runtime, channel });
    },
  };
}

function createRuntime({ sources, lockSites, onLockOrder, onCoverage }: GoGuestOptions): Runtime {
  const places = new Map<number, string>();
  return {
    answer({ args: [kind, ...args], data }) {
      if (ownRequests[kind] === 'lockOrder') {
        const both = args.slice(0, 2).map((address) => places.get(address) ?? '');
        onLockOrder?.(both.sort().join(' and '));
        return 0;
      }
      const [fileLength, lineInFunction, line, address] = args;
      const file = data.toString('utf8', 0, fileLength);
      places.set(address, `${file}:${line}`);
      return lockSites?.(file, data.toString('utf8', fileLength), lineInFunction) ?? -1;
    },
    collect(requests) {
      const metadata: Buffer[] = [];
      const counters: Buffer[] = [];
      for (const { args, data } of requests)
        (ownRequests[args[0]] === 'coverMetadata' ? metadata : counters).push(Buffer.from(data));
      onCoverage?.({ metadata: Buffer.concat(metadata), counters: Buffer.concat(counters) });
    },
    parseStacks(output) {
      const stacks = parseGoStacks(output.split('\n'), (name, location) => {
        if (name.startsWith('main.')) return 'own';
        if (sources !== undefined && isInStandardLibrary(sources.root, location)) return 'runtime';
        // With `-trimpath`, only the files of dependencies have a version in their path.
        return location.includes('@') ? 'library' : 'own';
      });
      return addLockHolders(stacks, output);
    },
    prepareDebugger(pid, directory) {
      if (sources === undefined) throw new Error('expected the program of a node');
      return prepareDelve(sources, pid, directory);
    },
    locateRefusal(output) {
      // The first stack that the runtime prints is the culprit's.
      const stack = output.split('\n\n').find((block) => /^goroutine [1-9]/.test(block)) ?? '';
      return [...stack.matchAll(/^(\S+)\(.*\)\n\t(\S+)/gm)]
        .filter(([, name = '']) => !/^(?:runtime\.|syscall\.(?:[sS]im|\w*Syscall))/.test(name))
        .slice(0, maxFrames)
        .map(([, name, place]) => `${String(name)} (${String(place)})`);
    },
  };
}

/** The overlay adds files and one package, so this looks only at the top directory. */
function isInStandardLibrary(root: string, location: string): boolean {
  const [top = ''] = location.split('/');
  return top !== '.' && existsSync(join(root, 'src', top));
}
