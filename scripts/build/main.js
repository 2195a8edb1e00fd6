// Builds the published package into dist/: the entry points and data files at the same paths as in the
// checkout, the program's other modules in a few chunks, and the packages that it imports.
import { cpSync, readFileSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { compile } from './compile.js';
import { findEntryPoints } from './entry-points.js';
import { verifyImageContents } from './image-contents.js';
import { prebuildGuests } from './native-guest.js';
import { bundlePackages } from './packages.js';
import { bundleProgram } from './program.js';
import { verifyReplacements } from './replacements.js';
import { dropUnusedTypes } from './types.js';

const root = join(import.meta.dirname, '../..');
const dist = join(root, 'dist');
const nativeGuest = 'worlds/simulator/native/guest';
const data = [
  'reports/fonts',
  'docker/images',
  'docker/names',
  'worlds/kubernetes',
  'worlds/links',
  'worlds/local/storage',
  'worlds/simulator/go/guest',
  nativeGuest,
];

rmSync(dist, { recursive: true, force: true });
const entryPoints = findEntryPoints(root);
compile(root, entryPoints);
await bundleProgram(dist, entryPoints);
for (const directory of data) {
  cpSync(join(root, directory), join(dist, directory), {
    recursive: true,
    filter: (source) => !source.endsWith('.ts') && basename(source) !== 'testing',
  });
}
prebuildGuests(join(dist, nativeGuest));
const { name, version, exports, dependencies } = JSON.parse(
  readFileSync(join(root, 'package.json'), 'utf8'),
);
writeFileSync(join(dist, 'package.json'), JSON.stringify({ name, version, type: 'module' }));
dropUnusedTypes(dist, join(root, exports['.'].types));
await bundlePackages({ root, dist, installed: Object.keys(dependencies) });
verifyReplacements();
verifyImageContents(dist, entryPoints);
// Standard output of `npm pack` must stay machine-readable.
process.stderr.write(`built ${readdirSync(dist, { recursive: true }).length} files into dist/\n`);
