// Even a patch release can change a file that the overlay edits, so each supported Go is tested with an
// early and a late one. `.ci/conda` installs the commands. Only one release of Go 1.27 is available to CI.
import { expect, it } from 'vitest';
import { execa } from 'execa';
import { isLinux } from '../../../core/host/platform.ts';
import { isInstalled } from '../../../core/testing/programs.ts';
import { goLibraries } from '../../../runner/logs/detector-reports.ts';
import { isArm64 } from '../linux/abi.ts';
import { expectConformance } from './testing/conformance.ts';

const title = 'a program observes the same on Linux and in the simulator';

for (const go of ['go1.24.1', 'go1.24', 'go1.25.1', 'go1.25', 'go1.26.0', 'go1.26.3'])
  it.skipIf(!isLinux() || !isInstalled(go))(`with ${go}, ${title}`, () => expectConformance(go));

it.skipIf(!isLinux() || !isInstalled('go'))(`with go1.27.3, ${title}`, () =>
  expectConformance('go', { release: 'go1.27.3' }),
);

for (const go of ['go1.24.1', 'go1.26.3', 'go'])
  it.skipIf(!isLinux() || isArm64 || !isInstalled(go))(`with ${go} -race, ${title}`, () =>
    expectConformance(go, { detectsRaces: true }),
  );

it.skipIf(!isInstalled('go'))("a report's parser knows every package of Go", async () => {
  const { stdout } = await execa('go', ['list', 'std'], { lines: true });
  expect(stdout.filter((path) => !goLibraries.has(path.split('/')[0]!))).toEqual([]);
});
