import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { bundledFiles } from './bundle.ts';

describe('the bundle', () => {
  let root: string;
  beforeEach(() => (root = mkdtempSync(join(tmpdir(), 'dtest-bundle-'))));
  afterEach(() => rmSync(root, { recursive: true }));

  const write = (path: string, text: string) => {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), text);
  };

  const declare = (directories: string[], packages: string[]) =>
    write('pkg/docker/images/bundled/contents.json', JSON.stringify({ directories, packages }));

  it('contains only the declared source files and packages, with their dependencies', () => {
    declare(['core', 'bundled'], ['used']);
    write('pkg/core/a.ts', '');
    write('pkg/core/a.test.ts', "import { it } from 'vitest';");
    write('pkg/core/testing/model.ts', "import fc from 'fast-check';");
    write('pkg/bundled/server/main.js', "import { used } from 'used';");
    write('pkg/bundled/server/main.d.ts', '');
    write('pkg/cli/index.ts', "import 'not-for-hosts';");
    // Dependencies may be hoisted to a parent directory.
    write('node_modules/used/package.json', '{"dependencies": {"deeper": "1"}}');
    write('node_modules/used/index.js', '');
    write('node_modules/used/index.js.map', '');
    write('node_modules/used/node_modules/deeper/package.json', '{}');
    const paths = bundledFiles(join(root, 'pkg')).map((file) => file.path);
    expect(paths.toSorted()).toEqual([
      'bundled/server/main.js',
      'core/a.ts',
      'node_modules/deeper/package.json',
      'node_modules/used/index.js',
      'node_modules/used/package.json',
      'package.json',
    ]);
  });

  it('names the package that is missing', () => {
    declare([], ['nowhere-to-be-found']);
    expect(() => bundledFiles(join(root, 'pkg'))).toThrow('needs the package nowhere-to-be-found');
  });
});
