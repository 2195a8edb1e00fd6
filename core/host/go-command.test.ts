import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { createSuiteDirectory } from '../testing/temporary-directory.ts';
import { type Build, buildInBackground } from './go-command.ts';

const directory = createSuiteDirectory();

it('a signal ends a build that would never finish', async () => {
  const go = join(directory, 'go');
  writeFileSync(go, '#!/bin/sh\necho runtime >&2\nexec tail -f /dev/null\n', { mode: 0o755 });
  function* build(): Build<void> {
    yield [{ path: '.', directory }, { go }];
  }
  const ending = new AbortController();
  const abort = (): void => ending.abort(new Error('the time is up'));
  await expect(buildInBackground(build(), abort, ending.signal)).rejects.toThrow('the time is up');
});
