import { mkdirSync, mkdtempSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, it } from 'vitest';
import { createSuiteDirectory } from '../core/testing/temporary-directory.ts';
import { loadSystem } from '../systems/custom/load.ts';
import { computeFingerprint } from './fingerprint.ts';

const root = createSuiteDirectory();
const project = {
  'kv.system.mjs': `import { defineSystem, http } from 'dtest';
export default defineSystem({
  name: 'kv',
  command: 'python3 server.py --data data/kv.json --plugin ./bin/plugin',
  client: http({ read: 'GET /{key}', write: 'PUT /{key} {value}' }),
});`,
  'server.py': 'import storage.log',
  'storage/log.py': 'pass',
  'bin/plugin': 'binary',
  'data/kv.json': '{}',
};

async function fingerprintWith(changes: Record<string, string>) {
  const directory = mkdtempSync(join(root, 'project-'));
  for (const [name, text] of Object.entries({ ...project, ...changes })) {
    mkdirSync(dirname(join(directory, name)), { recursive: true });
    writeFileSync(join(directory, name), text, { mode: name.startsWith('bin') ? 0o755 : 0o644 });
  }
  return computeFingerprint(await loadSystem(join(directory, 'kv.system.mjs')), {});
}

it.each([
  ['server.py', true],
  ['storage/log.py', true],
  ['bin/plugin', true],
  ['data/kv.json', false],
  ['README.md', false],
  ['vendor/library.py', false],
])('an edit of %s in another checkout changes the fingerprint: %s', async (name, isChanged) => {
  const edited = await fingerprintWith({ [name]: 'edited' });
  expect(edited !== (await fingerprintWith({}))).toBe(isChanged);
});
