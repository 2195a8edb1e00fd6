import { mkdtempDisposableSync, realpathSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, it } from 'vitest';

const missingComma = 'export default {\n  a: 1\n  b: 2,\n};\n';
const files = {
  'comma.ts': missingComma,
  'comma.js': missingComma,
  'twice.ts': 'export let a: number;\nlet a;\n',
  'importer.js': "import './part.mjs';\n",
  'thrown.js': "export default JSON.parse('');\n",
  'wide.ts': Buffer.from("\uFEFFexport default 'loaded' as string;\n", 'utf16le'),
};

// Vitest has its own loader, so Node.js must import the files in another process.
const program = `
  import { importFile } from ${JSON.stringify(new URL('import-file.ts', import.meta.url))};
  for (const path of process.argv.slice(1))
    console.log(await importFile(path).catch((error) => error.message));
`;

it('a syntax error in a module names its file and line, and UTF-16 is none', async () => {
  using temporary = mkdtempDisposableSync(join(tmpdir(), 'dtest-syntax-'));
  const directory = realpathSync(temporary.path);
  for (const [name, content] of Object.entries({ ...files, 'part.mjs': `\n${missingComma}` }))
    writeFileSync(join(directory, name), content);
  const paths = Object.keys(files).map((name) => join(directory, name));
  const { stdout } = await execa(process.execPath, [
    '--input-type=module',
    '-e',
    program,
    ...paths,
  ]);
  const lines = stdout.replaceAll(`${directory}/`, '').split('\n');
  expect(lines.map((line) => line.split(': ')[0])).toEqual([
    'syntax error in comma.ts:3',
    'syntax error in comma.js:3',
    'syntax error in twice.ts:2',
    'syntax error in part.mjs:4',
    'Unexpected end of JSON input',
    'loaded',
  ]);
});
