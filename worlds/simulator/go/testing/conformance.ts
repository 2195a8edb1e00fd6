import { delimiter, join } from 'node:path';
import { execa } from 'execa';
import { expect, onTestFinished, vi } from 'vitest';
import { runAlone } from '../../linux/run-alone.ts';
import { buildWithDetector } from '../build.ts';
import { createGoGuest } from '../guest.ts';

const directory = import.meta.dirname;
let observed: Promise<string> | undefined;

/** One ordinary build is enough, since the program prints nothing that depends on the release. */
function observeOnLinux(): Promise<string> {
  observed ??= execa('go', ['run', './conformance'], { cwd: directory }).then(
    ({ stdout }) => stdout,
  );
  return observed;
}

/**
 * Expects a program to observe the same on Linux and in the simulator, if it is built with the command
 * `go`. That command downloads `release`, if one is given.
 */
export async function expectConformance(
  go: string,
  { release, detectsRaces = false }: { release?: string; detectsRaces?: boolean } = {},
): Promise<void> {
  const real = await observeOnLinux();
  onTestFinished(() => void vi.unstubAllEnvs());
  if (release !== undefined) vi.stubEnv('GOTOOLCHAIN', release);
  const { stdout: root } = await execa(go, ['env', 'GOROOT']);
  vi.stubEnv('PATH', [join(root, 'bin'), process.env.PATH].join(delimiter));
  expect(real).toContain('connection reset by peer');
  const source = { directory, path: './conformance' };
  if (detectsRaces) vi.stubEnv('GOFLAGS', '-buildvcs=false -race');
  const { races, ...plain } = buildWithDetector(source);
  const { path } = races.seeds === 'none' ? plain : races.program!;
  const createGuest = () => createGoGuest(path, { detectsRaces });
  for (const seed of [1, 2]) {
    const { code, log } = runAlone(createGuest(), seed);
    expect(log.replaceAll(/^[\d.]+ \| /gm, '').trimEnd()).toBe(real);
    expect(code).toBe(0);
    expect(runAlone(createGuest(), seed).log).toBe(log);
  }
}
