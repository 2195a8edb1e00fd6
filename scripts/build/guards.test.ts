import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, it } from 'vitest';
import { createSuiteDirectory } from '../../core/testing/temporary-directory.ts';
import { verifyImageContents } from './image-contents.js';
import { licensesOf } from './licenses.js';
import { defineReplacement, verifyReplacements } from './replacements.js';

const root = createSuiteDirectory();

function write(name: string, text: string): string {
  const path = join(root, name);
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text);
  return path;
}

it('the build fails until a replacement has matched', () => {
  const replace = defineReplacement('the greeting', (text) => text.replace('hello', 'bye'));
  replace('good morning');
  expect(verifyReplacements).toThrow('no match for: the greeting');
  expect(replace('hello')).toBe('bye');
  expect(verifyReplacements).not.toThrow();
});

it('the build fails if a node imports a package that its image lacks', () => {
  write('server/main.js', "await import('./log.js');");
  write('server/log.js', "import './../node_modules/codec/index.js';");
  write('node_modules/codec/index.js', '');
  const verify = (packages: string[]) => () => {
    const contents = { directories: ['server'], packages };
    write('docker/images/bundled/contents.json', JSON.stringify(contents));
    verifyImageContents(root, ['server/main.ts', 'cli/main.ts']);
  };
  expect(verify([])).toThrow(/server\/log\.js .* got node_modules\/codec\/index\.js/);
  expect(verify(['codec'])).not.toThrow();
});

it('the build fails until a bundled package has a license text', () => {
  const files = [
    write('lib/package.json', '{"name": "lib", "version": "1.0.0", "license": "MIT"}'),
  ];
  write('lib/README.md', '# lib\n\n## License\n\nMIT\n');
  expect(() => licensesOf(files)).toThrow('expected a license text for lib 1.0.0');
  const terms = 'These are the terms. '.repeat(30).trim();
  write('lib/README.md', `# lib\n\n## License\n\n${terms}\n\n## Thanks\n`);
  expect(licensesOf(files)).toBe(`lib 1.0.0: MIT\n\n${terms}\n`);
});
