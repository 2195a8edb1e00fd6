// Ends the output of `npm test` with the tests that were skipped, and the suites that were left out.
import { isLeftOut } from '../scripts/repository/tiers.ts';
import { findSkipReason } from './expected-skips.js';

/** What a machine may lack, by the path of the test file. CI has all of it. */
const requirements = [
  [
    /^api\/owner|^worlds\/local\/(namespaces|network-mode|clean)|^api\/run\/local-network/,
    'Linux, the right to create namespaces, iproute2 and iptables',
  ],
  [/^docker\/images\/debian|^worlds\/(local\/(cpu-control|ports)|kubernetes\/relay)/, 'Linux'],
  [/^worlds\/local\/wall-clock/, 'Linux on x86-64'],
  [/^worlds\/local\/proxy-bypass/, 'lsof'],
  [/^systems\/custom\/compose|^cli\/init\/generate/, 'Docker Compose 2 or newer'],
  [/\.browser\./, 'Chromium'],
  [
    /\/go\b|^api\/run\/(findings|timeline)\.long/,
    'Linux and go, and some need other releases of Go',
  ],
  [/\/native\b/, 'Linux and cc, and some need python3, gdb or clang-tidy'],
];

export default class SkipReporter {
  #vitest;
  #otherSuites;

  /** `otherSuites` has the name and the description of each suite that is left out. */
  constructor({ otherSuites }) {
    this.#otherSuites = otherSuites;
  }

  onInit(vitest) {
    this.#vitest = vitest;
  }

  onTestRunEnd(modules, _errors, outcome) {
    const { config, logger, filenamePattern } = this.#vitest;
    // Tests also count as skipped if they were not selected or not reached.
    if (config.testNamePattern !== undefined || outcome === 'interrupted') return;
    const skipped = modules
      .filter((module) => module.ok())
      .flatMap((module) => [...module.children.allTests('skipped')]);
    for (const [reason, tests] of Map.groupBy(skipped, explainSkip)) {
      logger.log(`Skipped ${tests.length}: ${reason}`);
      for (const [module, { length }] of Map.groupBy(tests, (test) => test.module)) {
        logger.log(`  ${module.relativeModuleId} (${length})`);
      }
    }
    if (filenamePattern !== undefined || this.#otherSuites.length === 0) return;
    logger.log('\nSuites that npm test leaves out:');
    for (const [name, description] of this.#otherSuites) {
      logger.log(`  npm run test:${name.padEnd(11)} ${description}`);
    }
  }
}

function explainSkip(test) {
  if (isLeftOut(test)) return 'They are in the second tier. .ci/run all runs them.';
  const path = test.module.relativeModuleId;
  const title = `${path}: ${test.fullName.replaceAll(' > ', ' ')}`;
  const [, requirement = 'what the condition in their file names'] =
    requirements.find(([pattern]) => pattern.test(path)) ?? [];
  return (
    test.result().note ??
    findSkipReason(process.env.DTEST_SUITE ?? 'unit', title) ??
    `They need ${requirement}.`
  );
}
