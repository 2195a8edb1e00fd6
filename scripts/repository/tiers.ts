// The tiers of CI. `.ci/run` runs the gate, and `.ci/run all` runs both tiers.
//
// The gate has all of `npm test`. It must stay short enough to run before every landing, so a test of
// a slow suite joins it only with a tag. `.ci/README.md` shows how to set one.
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { TestCase } from 'vitest/node';

/** The slow suites, by file name suffix. Other tests take about a second each and need only Node.js. */
export const suites: Readonly<Record<string, string>> = {
  compute: 'seed searches and other long computations',
  long: 'real clusters, browsers and simulated programs; some need Chromium, Go or cc',
  matrix: 'a correct and a broken service for each workload and shape; needs redis-server',
  databases: 'needs database servers, and Java for some of them',
  docker: 'needs a Docker daemon',
  kubernetes: 'needs the cluster of .ci/kube',
  package: 'the installed package and the manual; needs the npm registry, Chromium, Go and Rust',
};

/** The tags that assign a test to a tier. A test inherits those of its suites and of its file. */
export const tierTags = [
  { name: 'gate', description: 'The gate runs this test of a slow suite.' },
  { name: 'second-tier', description: 'The gate leaves this test out, whatever else it inherits.' },
];

/** Whether only the tests of the gate are to run. */
export const isGate = process.env.DTEST_TIER === 'gate';

const root = join(import.meta.dirname, '../..');

/** Returns the slow suite of a test file, or `undefined` for a file of `npm test`. */
export function findSuite(file: string): string | undefined {
  return Object.keys(suites).find((name) => file.endsWith(`.${name}.test.ts`));
}

/** Whether the gate runs a test with these tags in this file. */
function isInGate(file: string, tags: readonly string[]): boolean {
  if (tags.includes('second-tier')) return false;
  return tags.includes('gate') || findSuite(file) === undefined;
}

/** Whether a test belongs to the tier that is not being run. Vitest reports such a test as skipped. */
export function isLeftOut({ module, tags }: TestCase): boolean {
  return isGate && !isInGate(module.moduleId, tags);
}

/** Returns the rule of `isInGate` as a filter for Vitest. */
export function getGateFilter(isSlowSuite: boolean): string {
  return isSlowSuite ? 'gate && !second-tier' : '!second-tier';
}

/**
 * Lists the files of a slow suite that have a test of the gate. Vitest knows the tags of a file only
 * after it has imported it, and some files compile programs at that time. So this searches their text.
 */
export function listGateFiles(suite: string): string[] {
  const exclude = ['**/node_modules', 'dist', 'store'];
  return globSync(`**/*.${suite}.test.ts`, { cwd: root, exclude })
    .filter((file) => mentionsGateTag(readFileSync(join(root, file), 'utf8')))
    .sort();
}

function mentionsGateTag(source: string): boolean {
  return /@module-tag gate\b|\btags\b.*'gate'/u.test(source);
}
