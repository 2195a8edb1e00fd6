import { mkdtempDisposable, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { validateOutputPaths } from './output-files.ts';

async function validate(content: string): Promise<void> {
  await using directory = await mkdtempDisposable(join(tmpdir(), 'dtest-outputs-'));
  const junit = join(directory.path, 'out');
  await writeFile(junit, content);
  await validateOutputPaths({ junit });
}

it.each(['', '<?xml version="1.0"?>'])(
  'a report may replace a file that holds "%s"',
  async (content) => {
    await expect(validate(content)).resolves.toBeUndefined();
  },
);

it('a report must not replace a history', async () => {
  await expect(validate('{"op":"read"}\n')).rejects.toThrow('whose content would be lost');
});
