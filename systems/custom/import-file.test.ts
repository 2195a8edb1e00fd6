import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, it } from 'vitest';
import { createSuiteDirectory } from '../../core/testing/temporary-directory.ts';
import { getLoadedSource, importFile, reimportFile } from './import-file.ts';

const directory = createSuiteDirectory();

function write(name: string, text: string): string {
  const path = join(directory, name);
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text);
  return path;
}

async function call(importing: Promise<unknown>): Promise<unknown> {
  return ((await importing) as () => unknown)();
}

it("a file and the user's modules start afresh with each reimport, and packages do not", async () => {
  write('node_modules/counter/index.js', 'exports.calls = { count: 0 };');
  write('helper.ts', 'export const helper: { count: number } = { count: 0 };');
  const path = write(
    'counting.ts',
    `import { calls } from 'counter';
    import { helper } from './helper.ts';
    let own = 0;
    export default () => [++own, ++helper.count, ++calls.count];`,
  );
  expect(await call(importFile(path))).toEqual([1, 1, 1]);
  expect(await call(importFile(path))).toEqual([2, 2, 2]);
  expect(await Promise.all([call(reimportFile(path)), call(reimportFile(path))])).toEqual([
    [1, 1, 3],
    [1, 1, 4],
  ]);
});

it('a reimport has the text and the stack traces of the first import', async () => {
  const path = write('edited.ts', "export default () => new Error().stack?.split('\\n')[1];");
  const frame = await call(importFile(path));
  expect(frame).toContain('edited.ts:1');
  write('edited.ts', 'export default () => 2;');
  expect(await call(reimportFile(path))).toBe(frame);
});

it('a reimport that throws does not affect the next one', async () => {
  const good = write('good.ts', 'export default () => 3;');
  await expect(reimportFile(write('bad.ts', "export {}; throw new Error('no');"))).rejects.toThrow(
    'no',
  );
  expect(await call(reimportFile(good))).toBe(3);
});

it("the loaded source of a file has its own modules without types, and no other file's", async () => {
  await importFile(write('unrelated.ts', 'export default 1;'));
  const script = write('legacy.cjs', 'module.exports = 2;');
  write('typed.ts', "import './legacy.cjs'; export const two: number = 2;");
  const path = write('importing.ts', "export { two as default } from './typed.ts';");
  await importFile(path);
  write('typed.ts', 'an edit');
  const { url, modules, scripts } = getLoadedSource(path);
  expect(Object.keys(modules)).toEqual([url, new URL('typed.ts', url).href]);
  expect(Object.values(modules)[1]).toMatch(/const two {8} = 2;$/);
  expect(scripts).toEqual([script]);
});
