// The tests that a step of `.ci/run` may skip. Any other skipped test fails its step, because it means
// that a program is missing or that a condition is wrong.
import { readFileSync } from 'node:fs';

const isQuick = (process.env.DTEST_CASES ?? 'some') === 'some';
const isRoot = process.getuid?.() === 0;

/** Each entry of `tests` is a part of "FILE: FULL TITLE". */
const expectations = [
  {
    reason: 'They read published histories that are not in the repository. Set DTEST_CORPUS.',
    appliesTo: () => process.env.DTEST_CORPUS === undefined,
    tests: ['(skipped without the corpus)', '(skipped when absent)'],
  },
  {
    reason: 'The step docker-as-root of .ci/run all runs them.',
    appliesTo: (step) => step === 'docker' || !isRoot,
    tests: ['(needs root)'],
  },
  {
    reason: 'The kernel has no XFS.',
    appliesTo: () =>
      process.platform !== 'linux' ||
      !readFileSync('/proc/filesystems', 'utf8').includes('\txfs\n'),
    tests: ['a crash of a real xfs'],
  },
  {
    reason: 'The step long runs it, with the version of clang-format that formats the sources.',
    appliesTo: (step) => step === 'debian13' || step === 'arm64',
    tests: ['passes clang-format and clang-tidy'],
  },
  {
    reason: 'It decodes the C library of x86-64.',
    appliesTo: () => process.arch !== 'x64',
    tests: ['x86-64/decode.long.test.ts'],
  },
  {
    reason: 'The step published runs them.',
    appliesTo: (step) => step === 'docker',
    tests: ['commands/run/published-ports.docker.test.ts'],
  },
  {
    reason: 'They are slow. npm run test:all runs them.',
    appliesTo: (step) => step === 'macos' || isQuick,
    tests: [
      'commands/bench/run/staging.test.ts',
      'checkers/linearizability/stream/stream.test.ts',
      'checkers/work.test.ts',
      'cli/serve/server/serve.test.ts',
      'histories/review/ambiguities.test.ts',
      'reports/charts/png.test.ts',
      'scripts/build/entry-points.test.ts',
    ],
  },
  {
    reason: 'These contracts apply only to some faults and systems.',
    appliesTo: () => true,
    tests: [
      'always leaves a quorum unaffected',
      'counts every increment of a session once',
      'responds to reads on an isolated node',
      'reports the leader if forwarding is off',
    ],
  },
  {
    reason: 'They need a user who is not root, as in the step docker.',
    appliesTo: (step) => step !== 'docker',
    tests: ['without root, which is refused in advance'],
  },
  {
    reason: 'Only root can mount file systems and create namespaces.',
    appliesTo: () => !isRoot,
    tests: [
      'a program in local',
      'worlds/shared/owner.test.ts',
      'bundled/server/host.long.test.ts',
    ],
  },
  {
    reason: 'They need Linux, or a program that macOS lacks.',
    appliesTo: (step) => step === 'macos',
    tests: [
      'worlds/shared/owner.test.ts',
      'docker/images/debian.test.ts',
      'systems/custom/compose/',
      'Compose file',
      'prefers a Compose cluster',
      'has the compiler of this machine',
      'worlds/local/cpu-control.test.ts',
      'worlds/local/namespaces/support.test.ts',
      'worlds/local/network-mode.test.ts',
      'worlds/local/ports.test.ts',
      'worlds/local/process-family.test.ts',
      'worlds/local/wall-clock.test.ts',
    ],
  },
];

export function isExpectedSkip(step, test) {
  // This step selects its tests by title.
  if (step === 'docker-as-root') return !test.endsWith('(needs root)');
  // So does this one, and the step arm64 shows that the machine lacks nothing.
  if (step === 'arm64-16k') return true;
  return findSkipReason(step, test) !== undefined;
}

export function findSkipReason(step, test) {
  return expectations.find(
    ({ appliesTo, tests }) => appliesTo(step) && tests.some((part) => test.includes(part)),
  )?.reason;
}
