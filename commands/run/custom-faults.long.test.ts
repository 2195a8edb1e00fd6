import { readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { describe, expect, it } from 'vitest';
import { createSuiteDirectory } from '../../core/testing/temporary-directory.ts';
import {
  type FaultEvent,
  type HistoryEvent,
  type Nemesis,
  UsageError,
  defineNemesis,
  isFaultEvent,
  run,
} from '../../index.ts';
import { everyAction } from '../../systems/custom/testing/every-action.ts';
import smallKv from '../../systems/custom/testing/kv.system.ts';
import { skipReportsInFile } from '../../reports/testing/skip-reports.ts';

skipReportsInFile();

const store = createSuiteDirectory();

const cwd = resolve(import.meta.dirname, '../../systems/custom/testing');

function runWith(nemesis: Nemesis, target: string, signal?: AbortSignal) {
  return run({
    system: { ...smallKv, cwd, nodes: 3, nemeses: [nemesis] },
    workload: 'rw',
    world: 'local',
    nemesis: [{ fault: nemesis.name, nodes: [target], for: '200ms' }],
    time: '1s',
    rate: 30,
    store,
    ...(signal && { signal }),
  });
}

function readFaultEvents(path: string): FaultEvent[] {
  const lines = readFileSync(join(path, 'history.jsonl'), 'utf8').trim().split('\n');
  return lines.map((line) => JSON.parse(line) as HistoryEvent).filter(isFaultEvent);
}

describe.concurrent('a custom fault', () => {
  it('can use every action, which dtest records and undoes', async () => {
    const {
      valid,
      reason,
      path,
      faults,
      run: { plan },
    } = await runWith(everyAction, 'n2');
    expect(valid, reason).toBe('valid');
    expect(faults[0]?.effects).toMatchObject({ killedNodes: 2, pausedNodes: 1 });
    const end = readFaultEvents(path).at(-1);
    expect(end).toMatchObject({
      phase: 'end',
      value: { seen: { undone: ['cut', 'impair', 'kill'] } },
    });
    expect(plan.nemesisSchedule).toBe('[{"fault":"every-action","nodes":["n2"],"for":"200ms"}]');
  });

  it('that throws is undone, and its error is the reason for UNKNOWN', async () => {
    const { valid, reason, verdict } = await runWith(
      defineNemesis({
        name: 'clumsy',
        targets: 'one',
        uses: ['kill'],
        async inject({ targets }) {
          await targets[0]!.kill();
          throw new Error('no such volume');
        },
      }),
      // Every write needs n1, whose restart may take the whole run.
      'n2',
    );
    expect([valid, reason]).toEqual([
      'unknown',
      'the fault "clumsy" at 0 s was not injected: `clumsy.inject` failed: no such volume (actions so far: kill n2)',
    ]);
    expect(verdict.parts).toContainEqual(
      expect.objectContaining({ checker: 'recovery', valid: 'valid' }),
    );
  });

  it('that hangs is abandoned and undone when the run is interrupted', async () => {
    const interruption = new AbortController();
    const stuck = defineNemesis({
      name: 'stuck',
      targets: 'one',
      uses: ['pause'],
      async inject({ targets }) {
        await targets[0]!.pause();
        interruption.abort();
        await new Promise(() => undefined);
      },
    });
    const { valid, reason } = await runWith(stuck, 'n1', interruption.signal);
    expect(valid).toBe('unknown');
    expect(reason).toContain('the run was interrupted (actions so far: pause n1)');
    // The final reads need the leader.
    expect(reason).not.toContain('no node answered');
  });

  it.each([
    ['files', 'needs --world local or docker, got existing'],
    ['kill', 'does not say how to kill and start its nodes'],
  ] as const)('that uses %s is refused where that is impossible', async (ability, message) => {
    const nemeses = [
      defineNemesis({ name: 'x', targets: 'one', uses: [ability], inject: () => 1 }),
    ];
    const addresses = ['127.0.0.1:1', '127.0.0.1:2', '127.0.0.1:3'];
    const system = { name: 'remote', client: smallKv.client, addresses, nemeses };
    const refused = run({ system, nemesis: 'x', store });
    await expect(refused).rejects.toThrow(UsageError);
    await expect(refused).rejects.toThrow(message);
  });
});
