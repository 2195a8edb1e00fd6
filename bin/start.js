'use strict';
const { accessSync, constants, existsSync, mkdirSync } = require('node:fs');
const { enableCompileCache } = require('node:module');
const { homedir } = require('node:os');
const { join } = require('node:path');
const { pathToFileURL } = require('node:url');

const root = join(__dirname, '..');
// A checkout runs its TypeScript directly; the published package contains only the build.
const source = join(root, 'cli/main.ts');
const inCheckout = existsSync(source);

start();

/** Until the program handles its own errors, any error prints one line and exits with code 255. */
async function start() {
  process.on('uncaughtException', fail);
  // With an empty event loop, Node.js would exit with code 0, which means success.
  process.on('beforeExit', () => fail(new Error('expected a result, got none; please report it')));
  completeEnvironment();
  keepCompiled();
  const { main } = await import(pathToFileURL(inCheckout ? source : builtProgram()).href);
  process.off('uncaughtException', fail);
  await main(process.argv.slice(2)).catch(fail);
}

/**
 * A container's user may have no entry in /etc/passwd, where oclif looks if these variables are missing.
 * Docker gives such a user the same `HOME`.
 */
function completeEnvironment() {
  process.env.SHELL ??= '/bin/sh';
  try {
    process.env.HOME ||= homedir() || '/';
  } catch {
    process.env.HOME = '/';
  }
}

function builtProgram() {
  const built = join(root, 'dist/cli/main.js');
  if (existsSync(built)) return built;
  throw new Error(
    `expected ${built}, got nothing: npm builds it where its scripts may run; install dtest again with them, or from a tarball`,
  );
}

function fail(error) {
  process.stderr.write(`dtest: ${String(error?.message ?? error).split('\n')[0]}\n`);
  if (process.env.DTEST_DEBUG === '1') process.stderr.write(`${error.stack}\n`);
  process.exit(255);
}

/**
 * Loading modules takes most of a short command's time, so compiled code is cached: beside the
 * modules, or in the user's cache if another user installed them. Nodes and threads inherit it
 * through the environment.
 */
function keepCompiled() {
  const caches = process.env.XDG_CACHE_HOME || join(homedir(), '.cache');
  const directories = [
    join(root, inCheckout ? 'node_modules/.cache' : '../.cache', 'dtest'),
    join(caches, 'dtest/compiled'),
  ];
  process.env.NODE_COMPILE_CACHE ??= directories.find(isWritable) ?? '';
  if (process.env.NODE_COMPILE_CACHE !== '') enableCompileCache(process.env.NODE_COMPILE_CACHE);
}

function isWritable(directory) {
  try {
    mkdirSync(directory, { recursive: true });
    accessSync(directory, constants.W_OK);
    return true;
  } catch {
    return false;
  }
}
