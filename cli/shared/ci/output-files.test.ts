import { mkdtempDisposable, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { validateOutputPaths } from './output-files.ts';

async function validate(content: string, flag = 'junit'): Promise<void> {
  await using directory = await mkdtempDisposable(join(tmpdir(), 'dtest-outputs-'));
  const path = join(directory.path, 'out');
  await writeFile(path, content);
  await validateOutputPaths({ [flag]: path });
}

it.each(['', '<?xml version="1.0"?>\n<testsuites/>'])(
  'a report may replace a file that holds "%s"',
  async (content) => {
    await expect(validate(content)).resolves.toBeUndefined();
  },
);

it.each([
  ['junit', '{"op":"read"}\n'],
  ['junit', '<?xml version="1.0"?>\n<project/>'],
  ['markdown', '## Release notes'],
  ['html', '<!doctype html>\n<title>Shop</title>'],
])('--%s must not replace %j', async (flag, content) => {
  await expect(validate(content, flag)).rejects.toThrow('whose content would be lost');
});
