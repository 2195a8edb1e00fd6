// Whole runs of a program that shows each defect on request, so that a test decides what precedes what.
// cspell:ignore SEGV ABRT kallsyms
import { join } from 'node:path';
import { execa } from 'execa';
import { beforeAll, describe, expect, it } from 'vitest';
import { type Rng, rngOf } from '../../core/math/rng.ts';
import type { Plan, Results } from '../../core/run/run.ts';
import { isInstalled } from '../../core/testing/programs.ts';
import { createSuiteDirectory } from '../../core/testing/temporary-directory.ts';
import { tries } from '../../core/testing/tries.ts';
import { type RunOptions, defineNemesis, defineSystem, tcp } from '../../index.ts';
import { whyMachineUnsupported } from '../../worlds/simulator/native/support.ts';
import type { ScheduledFault } from '../../plan/fault-schedule.ts';
import { simulate } from '../shared/evaluate/simulate.ts';
import { runWithoutReports } from '../testing/run-without-reports.ts';
import { createRunRequest } from './run.ts';

const store = createSuiteDirectory();
const executable = join(store, 'defective-store');

const defects = [
  ...['segfault', 'abort', 'exit', 'assertion', 'assertion-in-file', 'race', 'repeated-id'],
  ...['segfault-in-child', 'new-gap', 'mute', 'segfault-on-stop', 'abort-on-stop'],
  ...['segfault-on-error', 'assertion-on-error'],
  ...['segfault-at-start', 'exit-at-start', 'always-exit-at-start'],
];

const system = defineSystem({
  name: 'defective',
  nodes: 3,
  cwd: store,
  command: ({ host, port, dataDir, index }) => [executable, host, `${port}`, dataDir, `${index}`],
  client: tcp({ generate: 'ID' }),
  logs: ['server.log'],
  expectedExits: [3],
  fullRestart: false,
  nemeses: [
    ...defects.map((name) =>
      defineNemesis({
        name,
        targets: 'one',
        // The node may be down.
        inject: async ({ targets }) => await targets[0]!.request(`DO ${name}`).catch(() => 'down'),
      }),
    ),
    ...(['list', 'write'] as const).map((action) =>
      defineNemesis({
        name: `${action}-files`,
        targets: 'one',
        uses: ['files'],
        effects: { violatesAssumption: 'files change' },
        inject: async ({ targets: [node] }) =>
          action === 'list' ? await node!.files.list() : node!.files.write('journal', 'x'),
      }),
    ),
  ],
});

/** Parses steps such as `1.5 kill n1,n2`, which begin at that second. A fault lasts 400 ms. */
function createOptions(steps: readonly string[], seed = 1): RunOptions {
  const nemesis = steps.map((step): ScheduledFault => {
    const [seconds, fault = '', nodes = 'n1'] = step.split(' ');
    const at = `${Math.round(Number(seconds) * 1000)}ms`;
    return { fault, nodes: nodes.split(','), at, for: defects.includes(fault) ? '5ms' : '400ms' };
  });
  const load = { workload: 'unique-ids', time: '4s', rate: 40, concurrency: 3 };
  return { ...load, system, store, nemesis, seed };
}

async function simulateSteps(
  steps: readonly string[],
  { seed = 1, change = (plan: Plan) => plan, options = {} } = {},
) {
  const request = await createRunRequest({
    ...createOptions(steps, seed),
    world: 'sim',
    ...options,
  });
  const logs: string[] = [];
  const onLog = (_: string, log: string) => Promise.resolve(void logs.push(log));
  const { results, execution } = await simulate(change(request.plan), {
    parts: request.parts,
    listener: { onLog },
  });
  return { ...results, execution, logs };
}

/** Formats each finding as its status and its summary. */
function describeFindings({ findings = [] }: Pick<Results, 'findings'>): string {
  const seen = findings.filter(({ kind }) => kind !== 'incomplete-check');
  return seen.map(({ status, summary }) => `${status}: ${summary}`).join('\n');
}

function listViolations({ findings = [] }: Results): string[] {
  return findings.filter(({ status }) => status === 'violation').map(({ cause }) => cause);
}

describe.skipIf(whyMachineUnsupported() !== null || !isInstalled('cc'))(
  'a defective program',
  () => {
    beforeAll(async () => {
      const source = join(import.meta.dirname, 'testing', 'defective-store.c');
      await execa('cc', ['-O0', '-Wall', '-Werror', source, '-o', executable]);
    });

    it.each<[string, string[], RegExp]>([
      [
        'may exit after a failed call',
        ['1 disk:sync-error'],
        /^excused: n1 exited with code 1 .*$/,
      ],
      [
        'may not fault after it',
        ['0.5 segfault-on-error', '1 disk:sync-error'],
        /^violation: .*SIGSEGV/,
      ],
      [
        'is in doubt if it logs an assertion after it',
        ['0.5 assertion-on-error', '1 disk:sync-error'],
        /^doubt: failed assertion.*\nexcused: .*code 1 .*$/,
      ],
      [
        'may not log one before it',
        ['0.9 assertion-in-file', '1 disk:sync-error'],
        /^violation: failed assertion/,
      ],
      ['may exit with any code when it is stopped', ['1 stop'], /^$/],
      [
        'may not fault then',
        ['0.5 segfault-on-stop', '1 stop'],
        /^violation: .*SIGSEGV.*shutting down/,
      ],
      [
        'may not abort then',
        ['0.5 abort-on-stop', '1 stop'],
        /^violation: .*SIGABRT.*shutting down/,
      ],
      [
        'may refuse to start while a peer is down',
        ['0.5 exit-at-start', '1 kill n1,n2'],
        /^excused: .*code 4.*$/,
      ],
      ['may not fault then', ['0.5 segfault-at-start', '1 kill n1,n2'], /^violation: .*SIGSEGV/],
      ['may not fault in a child', ['1 segfault-in-child'], /^violation: a child process of n1 /],
      [
        'may fail in any way after damage',
        ['1 corrupt n3', '2 segfault', '2.5 assertion n2'],
        /^(?:excused.*\n?){2}$/,
      ],
      ['may not fail before it', ['1 assertion', '2 corrupt n3'], /^violation: failed assertion/],
      [
        'may not log a race before a declared exit',
        ['1 race', '1.1 exit'],
        /^violation: .*data race.*\nexcused: .*code 3/,
      ],
      [
        'is to blame after a gap that it has outlived',
        ['0.5 always-exit-at-start', '1 kill'],
        /^violation: .*code 4/,
      ],
      ['is in doubt after a new gap', ['1 new-gap', '2 segfault'], /^doubt: .*SIGSEGV.*$/],
      [
        'is to blame if another process met it',
        ['1 new-gap', '1.5 kill', '3 segfault'],
        /^violation: .*SIGSEGV/,
      ],
      [
        'is to blame for an anomaly before such a crash',
        ['0.5 repeated-id n2', '1 new-gap', '2 abort'],
        /^violation: .*\ndoubt: .*SIGABRT/,
      ],
      [
        'is in doubt for an anomaly after it',
        ['0.5 new-gap', '1 abort', '2 repeated-id n2'],
        /^doubt: .*SIGABRT.*\ndoubt: .*$/,
      ],
    ])('%s: %j', async (_, steps, expected) => {
      const results = await simulateSteps(steps);
      expect(describeFindings(results)).toMatch(expected);
      expect(results.valid === 'invalid').toBe(expected.source.startsWith('^violation'));
      expect(results.logs[0]).toContain('[dtest] the simulator lacks the file /proc/kallsyms');
    });

    it.each<[string[], RegExp]>([
      [['0.5 segfault-on-stop', '1 stop'], /^violation: .*SIGSEGV.*shutting down/],
      [
        ['0.5 race', '1.5 write-files n3', '2.5 assertion n2'],
        /^violation: .*race.*\nexcused: failed assertion/,
      ],
      [['0.5 list-files n3', '1.5 abort'], /^violation: .*SIGABRT/],
    ])('is judged in the same way on real processes: %j', async (steps, expected) => {
      const { run } = await runWithoutReports({
        ...createOptions(steps),
        world: 'local',
        time: '3s',
      });
      expect(describeFindings(run.results)).toMatch(expected);
    });

    it('is affected by a disk fault only if a call fails or is slow', async () => {
      const countEffective = async (...steps: string[]) => {
        const { faults } = await simulateSteps(steps);
        return faults.find(({ fault }) => fault === 'disk')?.effective;
      };
      expect(await countEffective('1 disk:slow', '2 disk:sync-error')).toBe(2);
      // The short records fit into the block that the journal already has.
      expect(await countEffective('1 disk:full')).toBe(0);
    });

    it('no longer stalls while dtest waits for its recovery', async () => {
      const goroutines = { stallingLocks: 1, maxStallMs: 30 };
      const { valid, logs, execution } = await simulateSteps(['3.5 mute'], {
        options: { rate: 10, nodes: 1 },
        change: (plan) => ({ ...plan, conditions: { ...plan.conditions!, goroutines } }),
      });
      const stalls = [...logs[0]!.matchAll(/^([\d.]+) \| a write stalled/gm)];
      const lastStallS = Number(stalls.at(-1)?.[1]) - execution.originNs! / 1e9;
      expect(valid).toBe('valid');
      expect(lastStallS).toBeGreaterThan(4);
      expect(lastStallS).toBeLessThan(4 + 5.5);
    });

    // A seed gives the same run until its schedule differs. So whatever is added after 2 s cannot
    // change what had happened by then, and the shorter run is an oracle that knows none of the rules.
    describe('keeps each of its violations', () => {
      const faults = ['kill', 'stop', 'pause', 'disk:full', 'disk:sync-error', 'disk:slow'];
      const laterFaults = [...faults, 'corrupt', 'wipe', 'power', 'wall-clock'];
      const completeAtOnce = defects.filter((name) => !/^(?:mute|always-|new-gap)/.test(name));
      const draw = (rng: Rng, names: readonly string[], fromS: number, toS: number): string =>
        `${(fromS + rng.float() * (toS - fromS)).toFixed(3)} ${rng.pick(names)} ${rng.pick(['n1', 'n1', 'n2'])}`;

      it.each([
        [
          'under later faults',
          (rng: Rng) => [draw(rng, laterFaults, 2, 2.5), draw(rng, laterFaults, 3, 3.4)],
        ],
        [
          'beside a second defect',
          (rng: Rng) => [
            // A crash after a gap can put other findings in doubt, so it must occur often.
            `2 ${rng.pick(['new-gap', 'new-gap', 'race'])} n3`,
            `2.2 ${rng.pick(['segfault', 'abort', 'exit'])} n3`,
            draw(rng, defects, 2.4, 3),
          ],
        ],
      ])('%s', async (title, drawAdditions) => {
        const seen = new Set<string>();
        for (let seed = 1; seed <= Math.max(completeAtOnce.length, tries(100)); seed++) {
          const rng = rngOf(seed + Number(process.env.DTEST_PROPERTY_SEED ?? 0), title);
          const defect = completeAtOnce[seed % completeAtOnce.length]!;
          const trigger = faults.filter((fault) => !defect.endsWith('stop') || fault === 'stop');
          const steps = [draw(rng, [defect], 0.1, 0.3), draw(rng, trigger, 0.6, 1)];
          const before = listViolations(await simulateSteps(steps, { seed }));
          if (before.length === 0) continue;
          const longer = [...steps, ...drawAdditions(rng)];
          const after = await simulateSteps(longer, { seed });
          expect(listViolations(after), longer.join('; ')).toEqual(expect.arrayContaining(before));
          expect(after.valid).toBe('invalid');
          for (const cause of before) seen.add(cause);
        }
        expect(seen.size).toBeGreaterThanOrEqual(4);
      });
    });
  },
);
