import { mkdtempDisposable, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { findLauncher } from './launchers.ts';

it.each([
  ['start.sh', 'cd app\nexec docker run app\n', 'docker'],
  ['start', '#!/usr/bin/env bash\nsudo -u app ./server\n', 'sudo'],
  ['start.sh', '# needs no sudo here\nexec ./server # or docker run app\n', undefined],
  ['server.js', 'console.log("try docker run app")\n', undefined],
])('finds the launcher in %s: %j', async (name, content, expected) => {
  await using directory = await mkdtempDisposable(join(tmpdir(), 'dtest-launcher-'));
  await writeFile(join(directory.path, name), content);
  expect(findLauncher(`sh -c "./${name} --port 1"`, directory.path)).toBe(expected);
});
