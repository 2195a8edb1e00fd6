import { describe, expect, it } from 'vitest';
import type { HistoryEvent } from '../../../core/history/event.ts';
import { historyOf } from '../../../core/history/history.ts';
import type { Run } from '../../../core/run/run.ts';
import type { Verdict } from '../../../core/verdict/verdict.ts';
import { listAnomalies } from '../../../diagnosis/findings.ts';
import { nemeses } from '../../../nemesis/index.ts';
import { listCaveats } from '../../caveats.ts';
import { findDebugMoment } from '../../debug-command.ts';
import { parseTimeline } from '../../messages/timeline-log.ts';
import { explain } from '../explain.ts';
import { restoreEvidence } from '../../../commands/shared/readers/derive-evidence.ts';

const toNs = (seconds: number): number => Math.round(1e9 * seconds);

function operate(seconds: number, node: string, op: string, value: unknown): object[] {
  const call = { process: 0, op, key: 'k', node };
  return [
    { ...call, timeNs: toNs(seconds), phase: 'invoke', value: op === 'read' ? null : value },
    { ...call, timeNs: toNs(seconds + 0.01), phase: 'ok', value },
  ];
}

function inject(fault: string, targets: string[], from: number, to: number): object[] {
  const value = { summary: `${fault} of ${targets.join()}`, targets };
  const event = { process: 'nemesis', fault, faultId: from, value };
  return [
    { ...event, phase: 'begin', timeNs: toNs(from) },
    { ...event, phase: 'end', timeNs: toNs(to) },
  ];
}

function createRun(
  verdict: Pick<Verdict, 'checker' | 'details'>,
  script: readonly object[],
  timeline: string,
  more: object = {},
): Run {
  const events = (script as HistoryEvent[])
    .toSorted((one, other) => one.timeNs - other.timeNs)
    .map((event, index) => ({ ...event, index }));
  return {
    history: historyOf(events),
    results: {
      valid: 'invalid',
      verdict: restoreEvidence({ valid: 'invalid', summary: 'element 55 is missing', ...verdict }),
      ...more,
    },
    plan: { hasOpaqueNodes: true },
    nemeses: new Map(Object.entries(nemeses)),
    facts: { beyondExt4: 'some damage' },
    timeline: parseTimeline(`-0.1 n1 start - started${timeline}\n`).events,
  } as unknown as Run;
}

/** n1 acknowledges 55 at 1 s, and a read at 9 s lacks it. */
function createLoss(
  timeline: string,
  faults: readonly object[] = [],
  reader = 'n1',
  more: object = {},
): Run {
  const script = [...operate(1, 'n1', 'add', 55), ...faults, ...operate(9, reader, 'read', [])];
  const events = (script as HistoryEvent[])
    .toSorted((one, other) => one.timeNs - other.timeNs)
    .flatMap((event, index) => (event.phase === 'ok' ? index : []));
  const lost = { count: 1, examples: [{ words: 'element 55 is missing', value: 55, events }] };
  return createRun({ checker: 'set-full', details: { lost } }, script, timeline, more);
}

function createCrash(timeline: string): Run {
  const crashes = [{ cause: 'bad record', summary: 'n1 exited', log: ['bad record'] }];
  const witness = { anomaly: 'node crash', node: 'n1', atNs: 9e9 };
  const script = operate(1, 'n1', 'read', []);
  return createRun({ checker: 'crashes', details: { crashes, witness } }, script, timeline);
}

/** Lists the steps other than operations, each with its time in seconds. */
function listCauses(run: Run): string[] {
  return explain(run)!
    .steps.filter(({ kind }) => kind !== 'operation')
    .map(({ timeNs, text }) => `${timeNs / 1e9} ${text}`);
}

describe('the story of a lost value', () => {
  const laterLoss = `
    8.0 n1 power - lost power
    8.0 n1 damage - /data/log has 90 bytes instead of 99, as only POSIX allows (power loss, bytes 90 to 99 of /data/log) | k=77`;

  it.each([
    ['text', 'k=55'],
    ['binary', String.raw`\x01\x37`],
  ])('has the one power loss that destroyed its bytes, if they are %s', (_, bytes) => {
    const run = createLoss(
      `
      1.001 n1 write - /data/next, 4 bytes at 20 | ${bytes}
      1.5 n1 file - renamed /data/next to /data/log
      2.0 n1 power - lost power
      2.0 n1 damage - /data/log has 20 bytes instead of 24 (power loss, bytes 20 to 24 of /data/log) | ${bytes}
      2.0 n2 power - lost power${laterLoss}`,
      [...inject('power', ['n1', 'n2'], 2, 3), ...inject('power', ['n1'], 8, 8.5)],
    );
    expect(listCauses(run)).toEqual([expect.stringMatching(/^2 n1 lost power; this destroyed/)]);
    expect(explain(run)!.notes).toContain(
      'The steps leave out 1 other fault, for which dtest found no connection to the violation.',
    );
    expect(listCaveats(run).join()).not.toContain('POSIX');
  });

  it.each([
    [{ count: 3, firstError: 'POST /join: 500' }, ', after 3 failed attempts (POST /join: 500)'],
    [{ count: 3 }, ''],
  ])('says if the hook of a fault that it shows had failed: %j', (failedAttempts, clause) => {
    const [begin, end] = inject('kill', ['n1'], 2, 3);
    const healed = { ...end, value: { seen: { effect: { failedAttempts } } } };
    expect(listCauses(createLoss('', [begin!, healed]))).toEqual([
      `2 kill fault: kill of n1; restarted at 3.000 s${clause}`,
    ]);
  });

  it("needs POSIX's rules if the damage to its bytes does", () => {
    const run = createLoss(`
      1.001 n1 write - /data/log, 4 bytes at 90 | k=55${laterLoss.replace('k=77', 'k=55')}`);
    expect(listCaveats(run).join()).toContain("POSIX's rules: on n1, /data/log has 90 bytes");
  });

  it('begins with a failed sync whose data was lost much later', () => {
    const run = createLoss(`
      1.001 n1 write - /data/log, 4 bytes at 20 | k=55
      1.002 n1 machine - injected error: fsync of /data/log failed with EIO
      3.0 n1 kill - killed
      6.0 n1 power - lost power
      6.0 n1 damage - /data/log lost this (failed sync, bytes 20 to 24 of /data/log) | k=55`);
    expect(listCauses(run)).toEqual([
      expect.stringMatching(/^1.002 n1: fsync of \/data\/log failed with EIO/),
      expect.stringMatching(/^6 n1 lost power/),
    ]);
  });

  it('has the call with which the program dropped its last copy', () => {
    const run = createLoss(`
      1.001 n1 write - /data/log, 4 bytes at 20 | k=55
      2.0 n1 write - /data/snapshot, 4 bytes at 0 | k=55
      2.1 n1 file - resized /data/log from 24 to 0 bytes
      4.0 n1 file - renamed /data/next to /data/snapshot`);
    expect(listCauses(run)).toEqual([expect.stringMatching(/^4 n1 itself renamed \/data\/next/)]);
  });

  it('has the partition that kept it from the node that lacks it', () => {
    const run = createLoss(
      `
      1.001 n1 write - /data/log, 4 bytes at 20 | k=55
      2.5 n1 lost m1 to n2, tcp 1>2, 4 bytes | k=55`,
      [...inject('partition', ['n2'], 2, 3), ...inject('partition', ['n3'], 7, 8)],
      'n2',
    );
    expect(listCauses(run)).toEqual([
      expect.stringMatching(/^2 partition fault: partition of n2/),
      expect.stringMatching(/^2.5 n1 sends the value 55 to n2, where it does not arrive/),
    ]);
  });

  it('says so if no fault is linked, and shows none', () => {
    const run = createLoss('', [
      ...inject('pause', ['n1'], 7, 8),
      ...inject('disk', ['n1'], 8.5, 9.5),
    ]);
    expect(listCauses(run)).toEqual([]);
    expect(explain(run)!.notes.join()).toContain(
      '2 faults came before the violation, but dtest found no evidence',
    );
  });

  it('begins with an earlier violation, before which the debugger stops', () => {
    const findings = [
      {
        kind: 'crash',
        signature: 'panic',
        checker: 'crashes',
        evidence: { kind: 'statement' },
        status: 'violation',
        node: 'n2',
        atNs: 5e8,
        summary: 'n2 panicked',
      },
    ];
    const losses = listAnomalies(createLoss('').results.verdict);
    const run = createLoss('', [], 'n1', { findings: [...losses, ...findings] });
    expect(explain(run)!.steps[0]!.text).toContain('n2 panicked');
    expect(findDebugMoment(run)).toBe('n2@0.499s');
  });
});

describe('the story of a crash', () => {
  const failedStart = `
    8.99 n1 start - started
    8.995 n1 read - /data/log, 99 bytes at 0
    9.0 n1 exit - exited with code 1`;
  const hole = `
    2.0 n1 machine - injected error: fsync of /data/log failed with EIO
    2.0 n1 damage - /data/log lost this (failed sync, bytes 20 to 24 of /data/log) | x
    3.0 n1 kill - killed
    3.1 n1 start - started`;
  const lastKill = '\n 8.0 n1 kill - killed';

  it('has old damage that the process reads, unless the program has replaced those bytes', () => {
    const rewrite = '\n 4.0 n1 write - /data/log, 50 bytes at 0 | y';
    const listTimes = (timeline: string) =>
      listCauses(createCrash(timeline)).map(Number.parseFloat);
    expect(listTimes(hole + lastKill + failedStart)).toEqual([2, 8, 9]);
    expect(listTimes(hole + rewrite + lastKill + failedStart)).toEqual([8, 9]);
  });

  it('has a failed call before the crash that it causes, and a harmless restart only as the last one', () => {
    const run = createCrash(`${lastKill}
      8.99 n1 start - started
      9.000001 n1 machine - injected error: fsync of /data/log failed with EIO
      9.000001 n1 exit - exited with code 1`);
    expect(listCauses(run)).toEqual([
      expect.stringMatching(/^8 n1 killed; restarted at [^;]*; it is the last restart/),
      expect.stringMatching(/^9 n1: fsync/),
      expect.stringMatching(/^9 n1 exited/),
    ]);
    expect(explain(run)!.notes.join()).not.toContain('Further');
  });

  it('goes back to the first start that failed', () => {
    const run = createCrash(`${lastKill}
      8.5 n1 start - started
      8.6 n1 exit - exited with code 1${failedStart}`);
    expect(listCauses(run).slice(0, 2)).toEqual([
      expect.stringMatching(/^8 n1 killed/),
      expect.stringMatching(/^8.6 n1 exited .* the first of the starts that fail/),
    ]);
  });
});
