// Compiles the simulator's native guest into the package, because many of its users have no compiler.
import { spawnSync } from 'node:child_process';
import { readdirSync } from 'node:fs';

/** An installation from git runs this too, and must not fail. The first use then tries again, and says what is missing. */
export function prebuildGuest(cwd) {
  const sources = readdirSync(cwd, { recursive: true })
    .filter((name) => /\.[cS]$/.test(name))
    .sort();
  const { status } = spawnSync(
    'cc',
    ['@compile_flags.txt', '@link_flags.txt', ...sources, '-o', 'dtest-guest'],
    { cwd },
  );
  if (status !== 0)
    process.stderr.write(
      "the simulator's guest is not prebuilt, which needs cc for Linux on x86-64\n",
    );
}
