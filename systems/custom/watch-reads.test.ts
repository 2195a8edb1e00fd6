import { mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, expect, it } from 'vitest';
import { forgetSecrets, maskSecrets } from '../../core/secrets/mask.ts';
import { importFile } from './import-file.ts';

afterEach(forgetSecrets);

it('what a system file reads from files while it loads is masked, and nothing read later', async () => {
  using directory = mkdtempDisposableSync(join(tmpdir(), 'dtest-reads-'));
  const files = {
    one: 'first!value\n',
    two: 'second!value',
    three: 'third!value',
    'helper.cjs': `module.exports = require('node:fs').readFileSync(__dirname + '/one');`,
    'system.mjs': `import { readFile } from 'node:fs/promises';
      import one from './helper.cjs';
      export default [one, await readFile(new URL('two', import.meta.url), 'utf8')].join(' ');`,
  };
  for (const [name, text] of Object.entries(files)) writeFileSync(join(directory.path, name), text);
  const before = readFileSync;
  const loaded = (await importFile(join(directory.path, 'system.mjs'))) as string;
  const later = readFileSync(join(directory.path, 'three'), 'utf8');
  expect(maskSecrets(`${loaded} ${later}`)).toBe('***\n *** third!value');
  expect(readFileSync).toBe(before);
});
