import { existsSync, mkdirSync, readFileSync, rmSync, symlinkSync } from 'node:fs';

// npm runs this in two cases: after an install in a checkout, which needs no build, and in a clone
// before packing it for an install by git URL.
const isCheckout = process.env.npm_config_local_prefix === process.cwd();
if (isCheckout) {
  // As in a project that depends on dtest.
  linkProgram('dtest', '../../bin/dtest.js');
  linkNode();
} else await import('./prepack.js');

/** npm 10 removes this link when it skips the builds for other platforms, which declare it too. */
function linkNode() {
  const { optionalDependencies } = JSON.parse(readFileSync('scripts/node/package.json', 'utf8'));
  const installed = Object.keys(optionalDependencies).find((name) =>
    existsSync(`node_modules/${name}/bin/node`),
  );
  if (installed !== undefined) linkProgram('node', `../${installed}/bin/node`);
}

function linkProgram(name, target) {
  const link = `node_modules/.bin/${name}`;
  mkdirSync('node_modules/.bin', { recursive: true });
  rmSync(link, { force: true });
  symlinkSync(target, link);
}
