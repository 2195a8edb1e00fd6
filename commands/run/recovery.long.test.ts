// The verdicts on a simulated program that serves badly for a known time. findings.long.test.ts has
// those that need replicas.
// @module-tag gate
import { join } from 'node:path';
import { execa } from 'execa';
import { beforeAll, describe, expect, it } from 'vitest';
import { isInstalled } from '../../core/testing/programs.ts';
import { createSuiteDirectory } from '../../core/testing/temporary-directory.ts';
import { type RunOptions, type SystemDefinition, defineSystem, tcp } from '../../index.ts';
import { whyMachineUnsupported } from '../../worlds/simulator/native/support.ts';
import { simulate } from '../shared/evaluate/simulate.ts';
import { createRunRequest } from './run.ts';

const store = createSuiteDirectory();
const executable = join(store, 'recovering-store');

interface Case {
  readonly symptom: string;
  readonly seconds: number;
  /** The number of writes after which the symptom begins. Default: it begins with each restart. */
  readonly trigger?: number;
  readonly fields?: Pick<
    SystemDefinition,
    'recoveryTimeoutMs' | 'needsOperator' | 'mustSurvive' | 'roles'
  >;
  readonly options?: RunOptions;
}

function createOptions({ symptom, seconds, trigger = 0, fields, options }: Case): RunOptions {
  const system = defineSystem({
    name: 'recovering',
    ...(fields?.roles === undefined && { nodes: 1 }),
    cwd: store,
    command: ({ host, port, dataDir }) =>
      [executable, host, port, dataDir, symptom, seconds, trigger].map(String),
    client: tcp({ read: 'GET {key}', write: 'PUT {key} {value}' }),
    ...fields,
  });
  const nemesis = [{ fault: 'kill', nodes: ['n1'], at: '2500ms', for: '400ms' }];
  const load = { workload: 'rw', time: '3s', rate: 40, concurrency: 3, opsPerKey: 10 };
  return { ...load, system, store, nemesis, seed: 1, world: 'sim', ...options };
}

async function simulateCase(given: Case) {
  const { plan, parts } = await createRunRequest(createOptions(given));
  const logs: string[] = [];
  const onLog = (_: string, log: string) => Promise.resolve(void logs.push(log));
  const { results, execution } = await simulate(plan, { parts, listener: { onLog } });
  return { ...results, execution, log: logs.join('') };
}

const forever = 1e6;

describe.skipIf(whyMachineUnsupported() !== null || !isInstalled('cc'))('a program', () => {
  beforeAll(async () => {
    const source = join(import.meta.dirname, 'testing', 'recovering-store.c');
    await execa('cc', ['-O0', '-g', '-Wall', '-Werror', source, '-o', executable]);
  });

  it.each<[string, number, number | undefined, string, RegExp]>([
    ['starts-slowly', 20, undefined, 'valid', /linearizable/],
    ['starts-slowly', 2, 3, 'valid', /linearizable/],
    [
      'starts-slowly',
      20,
      3,
      'invalid',
      /^the recovery took at least 19\.\d s, .* allows 3 s .*ready/,
    ],
    [
      'starts-slowly',
      200,
      undefined,
      'unknown',
      /^the recovery took at least 19\d\.\d s.*`recoveryTimeoutMs`/,
    ],
    ['starts-slowly', 200, 60, 'invalid', /^\d+ s after all faults were healed, the nodes still/],
    ['starts-slowly', forever, undefined, 'invalid', /^60\d s after all faults were healed/],
    ['refuses-writes', 20, undefined, 'valid', /linearizable/],
    ['refuses-writes', 2, 3, 'valid', /linearizable/],
    ['refuses-writes', 4, 3, 'invalid', /^the recovery took at least 3\.\d s.*no write succeeded/],
    [
      'refuses-writes',
      200,
      undefined,
      'unknown',
      /^the recovery took at least 19\d\.\d s.*`recoveryTimeoutMs`/,
    ],
    ['refuses-writes', 200, 210, 'valid', /linearizable/],
    ['refuses-writes', 200, 60, 'invalid', /^no write succeeded within .*no slot/],
    ['refuses-writes', forever, undefined, 'invalid', /^no write succeeded within 60\d s/],
    ['hangs', 20, undefined, 'valid', /linearizable/],
    ['hangs', 20, 25, 'valid', /linearizable/],
    ['hangs', 20, 10, 'invalid', /^the recovery took at least 1\d\.\d s/],
    ['hangs', forever, undefined, 'invalid', /^no (read|write) succeeded within 60\d s/],
    ['hides-a-key', 20, undefined, 'valid', /linearizable/],
    ['hides-a-key', 20, 10, 'invalid', /^the recovery took at least 1\d\.\d s.*reads of key 0/],
    [
      'hides-a-key',
      200,
      undefined,
      'unknown',
      /^the recovery took at least 19\d\.\d s.*`recoveryTimeoutMs`/,
    ],
    ['hides-a-key', 200, 60, 'invalid', /^no node answered reads of key 0/],
    ['hides-a-key', forever, undefined, 'invalid', /^no node answered reads of key 0/],
    ['exits', 20, undefined, 'invalid', /lease of the last process/],
    ['exits', forever, undefined, 'invalid', /lease of the last process/],
  ])(
    'that %s for %i s after a restart, with a limit of %s s, is %s',
    async (...[symptom, seconds, limit, valid, reason]) => {
      const fields = limit === undefined ? {} : { recoveryTimeoutMs: 1000 * limit };
      const run = await simulateCase({ symptom, seconds, fields });
      expect([run.valid, run.reason]).toEqual([valid, expect.stringMatching(reason)]);
    },
  );

  it.each([
    ['starts-slowly', 200, 190, /not all ready/],
    ['refuses-writes', 20, 18, /no write succeeded/],
  ])('that %s for %i s has that time in its result', async (symptom, seconds, min, missing) => {
    const { longestRecovery } = (await simulateCase({ symptom, seconds })).exercised!;
    expect(longestRecovery?.missing).toMatch(missing);
    expect(longestRecovery?.minMs).toBeGreaterThan(1000 * min);
    expect(longestRecovery?.minMs).toBeLessThan(1000 * seconds);
  });

  it('has the demand waived that it returns, if it needs an operator', async () => {
    const given = { symptom: 'none', seconds: 0 };
    expect((await simulateCase(given)).exercised?.waived).toBeUndefined();
    const { exercised } = await simulateCase({ ...given, fields: { needsOperator: true } });
    expect(exercised?.waived).toMatchObject([{ reason: 'the system declares `needsOperator`' }]);
  });

  it.each([
    [55, {}, 'valid', 70],
    [forever, {}, 'invalid', 90],
    [100, { recoveryTimeoutMs: 200_000 }, 'valid', 120],
  ])(
    'that refuses to start for %i s after a disturbed start, with %o, is %s',
    async (seconds, fields, valid, maxSeconds) => {
      // A refusal to start is excused while a peer is down.
      const roles = { store: { nodes: 1 }, peer: { nodes: 1, clients: false } };
      const nemesis = [{ fault: 'kill', nodes: ['n1', 'n2'], at: '2500ms', for: '400ms' }];
      const run = await simulateCase({
        symptom: 'exits',
        seconds,
        fields: { ...fields, roles },
        options: { nemesis },
      });
      expect(run.valid, run.reason).toBe(valid);
      expect(
        run.execution.incarnations!.findLast(({ node }) => node === 'n1')!.startNs / 1e9,
      ).toBeLessThan(maxSeconds);
    },
  );

  it.each(['starts-slowly', 'refuses-writes'])(
    'that %s forever is unknown if it needs an operator',
    async (symptom) => {
      const fields = { needsOperator: true, recoveryTimeoutMs: 40_000 };
      const run = await simulateCase({ symptom, seconds: forever, fields });
      expect([run.valid, run.reason]).toEqual(['unknown', expect.stringMatching(/needsOperator/)]);
    },
  );

  describe('that refuses writes after a failed sync', () => {
    const nemesis = [
      { fault: 'kill', at: '500ms', for: '200ms' },
      { fault: 'disk:sync-error', at: '2s', for: '800ms' },
    ];
    const backOff = (seconds: number, more = {}) =>
      simulateCase({
        symptom: 'backs-off',
        seconds,
        trigger: forever,
        fields: { recoveryTimeoutMs: 3000, ...more },
        options: { nemesis },
      });

    it('is unknown if it recovers by itself, but later than it declares', async () => {
      const { valid, reason } = await backOff(20);
      expect([valid, reason]).toEqual(['unknown', expect.stringMatching(/allows 3 s.*EIO/)]);
    });

    it('is invalid if it is late and must survive that fault', async () => {
      const { valid, reason } = await backOff(20, { mustSurvive: ['disk'] });
      expect([valid, reason]).toEqual(['invalid', expect.stringContaining('allows 3 s')]);
    });

    it('is valid if it recovers in time', async () => {
      const { valid, findings } = await backOff(2);
      expect([valid, findings]).toEqual(['valid', undefined]);
    });

    it('is excused if it waits for a restart', async () => {
      const { valid, findings } = await backOff(forever);
      expect(findings).toMatchObject([
        { status: 'excused', cause: 'a node needed a restart after a disk error' },
      ]);
      expect(valid).toBe('valid');
    });
  });

  describe('that does not refuse writes after a failed sync', () => {
    const kill = { fault: 'kill', at: '500ms', for: '200ms' };
    const failedSync = { fault: 'disk:sync-error', at: '2s', for: '800ms' };
    const options = { nemesis: [kill, failedSync] };

    it.each([
      [
        'ignores-writes',
        'unknown',
        /EIO on n1, the cluster did not recover, and its requests hung/,
      ],
      [
        'leaks-lock',
        'invalid',
        /^n1 hangs at a lock whose holder waits in a lock in .*; after a fsync/,
      ],
      ['exits-later', 'unknown', /shorter than its index.*last message does not name that error/],
    ])('and %s is %s', async (symptom, valid, reason) => {
      const run = await simulateCase({ symptom, seconds: forever, trigger: forever, options });
      expect([run.valid, run.reason]).toEqual([valid, expect.stringMatching(reason)]);
      expect(run.findings).toHaveLength(1);
    });

    it('is excused if it exits at once, although it says nothing', async () => {
      const { valid, findings } = await simulateCase({ symptom: 'none', seconds: 0, options });
      expect([valid, findings]).toMatchObject(['valid', [{ kind: 'crash', status: 'excused' }]]);
    });

    it('is excused if it aborts at once, whatever its handler does then', async () => {
      const given = { symptom: 'aborts', seconds: forever, trigger: forever, options };
      const { valid, findings, log } = await simulateCase(given);
      expect(log).toContain('the report is saved');
      expect([valid, findings]).toMatchObject(['valid', [{ kind: 'crash', status: 'excused' }]]);
    });

    it('has no finding if its requests hang for 100 s, and a doubt if they hang for 200 s', async () => {
      const given = { symptom: 'ignores-writes', trigger: forever, options };
      const short = await simulateCase({ ...given, seconds: 100 });
      expect([short.valid, short.findings]).toEqual(['valid', undefined]);
      const { valid, findings } = await simulateCase({ ...given, seconds: 200 });
      expect([valid, findings]).toMatchObject(['unknown', [{ kind: 'outage', status: 'doubt' }]]);
    });

    it('is invalid if its requests hang and it must survive that fault', async () => {
      const fields = { mustSurvive: ['disk'] };
      const given = { symptom: 'ignores-writes', seconds: forever, trigger: forever, fields };
      expect((await simulateCase({ ...given, options })).valid).toBe('invalid');
    });

    it('is not restarted if the run has no kill', async () => {
      const given = { symptom: 'ignores-writes', seconds: forever, trigger: forever };
      const { valid, log } = await simulateCase({ ...given, options: { nemesis: [failedSync] } });
      expect(valid).toBe('unknown');
      expect(log).not.toContain('[dtest] killed');
    });
  });

  describe('that stops serving without a fault', () => {
    const options = { nemesis: 'kill', nemesisInterval: '3s', time: '6s' };

    it.each([
      [
        'refuses-writes',
        /^the cluster stopped serving without a fault: .* no write succeeded for 6\d\d s; n1 then logged "the ring of slots/,
      ],
      [
        'hangs',
        /^the cluster stopped serving without a fault: .* no operation succeeded for 6\d\d s/,
      ],
    ])('and %s is invalid, and gets no kill that would cure it', async (symptom, reason) => {
      const run = await simulateCase({ symptom, seconds: forever, trigger: 4, options });
      expect([run.valid, run.reason]).toEqual(['invalid', expect.stringMatching(reason)]);
      expect(run.log).not.toContain('[dtest] killed');
      expect(run.findings).toHaveLength(1);
    });

    it('has the line of its log quoted at which the new message began', async () => {
      const run = await simulateCase({
        symptom: 'refuses-writes',
        seconds: forever,
        trigger: 4,
        options,
      });
      const { line } = run.findings![0]!.standstill!.logged!;
      expect(run.log.split('\n').findIndex((each) => each.includes('ring of slots'))).toBe(
        line - 1,
      );
    });

    it('is invalid if that happens before the workload', async () => {
      const run = await simulateCase({
        symptom: 'hangs-after-reads',
        seconds: forever,
        trigger: 30,
        options,
      });
      expect([run.valid, run.reason]).toEqual([
        'invalid',
        expect.stringContaining('while dtest looked for unused keys'),
      ]);
    });

    it('gets its faults once it serves again', async () => {
      const run = await simulateCase({
        symptom: 'refuses-writes',
        seconds: 3,
        trigger: 4,
        options,
      });
      expect(run.valid, run.reason).toBe('valid');
      expect(run.log.lastIndexOf('ring of slots')).toBeLessThan(run.log.indexOf('[dtest] killed'));
    });
  });
});
