import { exchangeVariable } from '../../../core/host/host-exchange.ts';
import { inheritedVariables } from '../../../worlds/simulator/native/guest.ts';

/** Where the container sees the directory of core/host/host-exchange.ts. A changing path would make every command measure its program again. */
export const exchangePath = '/dtest-exchange';

/** These describe the Mac, as do the variables that say where its runtimes are. An editor's `NODE_OPTIONS` loads a file of its own. */
const ofMachine = new Set([
  'DTEST_PLATFORM',
  'NODE_COMPILE_CACHE',
  'NODE_EXTRA_CA_CERTS',
  'NODE_OPTIONS',
  'SHELL',
]);

/** Returns the variables of the command in the container: the user's own, such as secrets, unless the image sets them. */
export function createEnvironment(
  own: NodeJS.ProcessEnv,
  ofImage: Readonly<Record<string, string>>,
): Record<string, string> {
  const kept = Object.entries(own).flatMap(([name, value]) =>
    value === undefined || ofMachine.has(name) || inheritedVariables.test(name)
      ? []
      : [[name, value] as const],
  );
  // dtest finds its cache by these, so they must be the user's.
  const { HOME: _home, XDG_CACHE_HOME: _cache, ...others } = ofImage;
  return {
    ...Object.fromEntries(kept),
    ...others,
    XDG_CACHE_HOME: own.XDG_CACHE_HOME ?? '',
    TMPDIR: '/dev/shm',
    TZ: new Intl.DateTimeFormat().resolvedOptions().timeZone,
    [exchangeVariable]: exchangePath,
  };
}
