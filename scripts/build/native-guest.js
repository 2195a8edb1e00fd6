// Compiles the simulator's native guest into the package, because many of its users have no compiler.
import { spawnSync } from 'node:child_process';
import { readdirSync } from 'node:fs';
import { dirname } from 'node:path';

/** The directory of each processor, and Debian's name for its cross-compiler. */
const processors = {
  x64: { directory: 'x86-64', crossCompiler: 'x86_64-linux-gnu-gcc' },
  arm64: { directory: 'arm64', crossCompiler: 'aarch64-linux-gnu-gcc' },
};

/** An installation from git runs this too, and must not fail. The first use then tries again, and says what is missing. */
export function prebuildGuests(cwd) {
  const files = readdirSync(cwd, { recursive: true }).sort();
  for (const [arch, { directory, crossCompiler }] of Object.entries(processors)) {
    const compiler = process.platform === 'linux' && process.arch === arch ? 'cc' : crossCompiler;
    const flags = ['@compile_flags.txt', '@link_flags.txt', `@${directory}/flags.txt`];
    const sources = files.filter(
      (path) => /\.[cS]$/.test(path) && ['.', directory].includes(dirname(path)),
    );
    const output = `${directory}/dtest-guest`;
    if (spawnSync(compiler, [...flags, ...sources, '-o', output], { cwd }).status !== 0)
      process.stderr.write(
        `the simulator's guest for ${directory} is not prebuilt, which needs ${compiler}; its first use will build it\n`,
      );
  }
}
