// cspell:ignore leadr kil
import { describe, expect, it } from 'vitest';
import type { FaultCluster } from '../../../core/faults/fault-cluster.ts';
import { rngOf } from '../../../core/math/rng.ts';
import { createSystemFromDefinition } from '../load.ts';
import type { SystemDefinition } from '../definition.ts';
import { type NemesisDefinition, defineNemesis } from './define-nemesis.ts';

const ids = ['n1', 'n2', 'n3'];
const base = { name: 'store', command: 'store', client: {} };

/** Prepares a fault on a cluster that only lists what is done to it. */
async function prepare(definition: NemesisDefinition, signal?: AbortSignal) {
  const calls: string[] = [];
  const note = (call: string) => () => Promise.resolve(void calls.push(call));
  const nodes = ids.map((id, at) => ({
    id,
    addresses: { port: { host: '127.0.0.1', port: 8000 + at } },
    isRunning: () => Promise.resolve(true),
    ...Object.fromEntries(
      ['kill', 'start', 'pause', 'resume'].map((each) => [each, note(`${each} ${id}`)]),
    ),
  }));
  const network = {
    apply: ({ cut }: { cut: readonly unknown[] }) => note(`cut ${cut.length}`)(),
    dropped: () => Promise.resolve(0),
  };
  const cluster = { world: 'local', nodes, network } as unknown as FaultCluster;
  const system = await createSystemFromDefinition({
    ...base,
    nemeses: [defineNemesis(definition)],
  });
  const nemesis = system.extensions!.nemeses![0]!;
  const context = { nodes: ids, leader: 'n2', afflicted: new Set<string>(), maxAfflicted: 1 };
  const fault = nemesis.choose(nemesis.variants[0]!, { ...context, rng: rngOf(1) })!;
  return {
    calls,
    fault,
    inject: () => nemesis.inject(fault, cluster, signal),
    heal: () => nemesis.heal(fault, cluster),
  };
}

describe('a custom fault', () => {
  it('gets the chosen nodes with their client addresses', async () => {
    const { fault, inject, heal } = await prepare({
      name: 'drain',
      targets: 'leader',
      inject: ({ targets }) => targets.map(({ url, index }) => [url, index]),
    });
    expect(fault).toMatchObject({ targets: ['n2'], summary: 'drain of n2 (leader)' });
    expect(await inject()).toEqual({ effect: [['http://127.0.0.1:8001', 1]] });
    expect(await heal()).toEqual({});
  });

  it('has no targets by default, and no evidence unless it returns some', async () => {
    const { fault, inject } = await prepare({ name: 'flush', inject: () => undefined });
    expect([fault.targets, await inject()]).toEqual([[], {}]);
  });

  const disrupt: NemesisDefinition = {
    name: 'disrupt',
    targets: 'all',
    uses: ['kill', 'pause', 'cut'],
    async inject({ nodes: [one, two], cut }) {
      await one!.kill();
      await two!.pause();
      await cut([{ from: one!, to: two! }]);
    },
  };
  const undone = ['kill n1', 'pause n2', 'cut 1', 'cut 0', 'resume n2', 'start n1'];

  it('has its actions recorded and undone, and runs alone if it targets all nodes', async () => {
    const { calls, fault, inject, heal } = await prepare(disrupt);
    expect(fault.alone).toBe(true);
    expect(await inject()).toMatchObject({
      actions: [
        { action: 'kill', node: 'n1' },
        { action: 'pause', node: 'n2' },
        { action: 'cut', links: ['n1 → n2'] },
      ],
      tally: { killedNodes: 1, pausedNodes: 1 },
    });
    await heal();
    expect(calls).toEqual(undone);
  });

  it('is undone also if both of its hooks throw', async () => {
    const { calls, inject, heal } = await prepare({
      ...disrupt,
      async inject(context) {
        await disrupt.inject(context);
        throw new Error('no disk');
      },
      heal: () => Promise.reject(new Error('no luck')),
    });
    await expect(inject()).rejects.toThrow(
      '`disrupt.inject` failed: no disk (actions so far: kill n1, pause n2, cut)',
    );
    await expect(heal()).rejects.toThrow('`disrupt.heal` failed: no luck');
    expect(calls).toEqual(undone);
  });

  it('is abandoned at an interrupt, and can then do nothing more', async () => {
    const interruption = new AbortController();
    let killLater = (): Promise<void> => Promise.resolve();
    const hang: NemesisDefinition['inject'] = async (context) => {
      await disrupt.inject(context);
      killLater = context.nodes[2]!.kill;
      interruption.abort();
      await new Promise(() => undefined);
    };
    const { calls, inject, heal } = await prepare(
      { ...disrupt, inject: hang },
      interruption.signal,
    );
    await expect(inject()).rejects.toThrow('the run was interrupted');
    await heal();
    await expect(killLater()).rejects.toThrow('the run was interrupted');
    expect(calls).toEqual(undone);
  });

  it.each<[string, NemesisDefinition['inject']]>([
    ["to have 'pause', which pause needs", ({ targets }) => targets[0]!.pause()],
    ['expected kill of a target (n2), got n1', ({ nodes }) => nodes[0]!.kill()],
    ['to be paused or killed while its files are saved', ({ targets }) => targets[0]!.files.save()],
    [
      'expected a link to be { from, to }',
      ({ cut }) => cut([{ from: { id: 'n1' }, to: { id: 'n9' } }]),
    ],
    ['did you mean "delayMs"', ({ impair }) => impair([], { delay: 1 } as object)],
  ])('cannot act beyond its declaration: %s', async (message, inject) => {
    const prepared = await prepare({
      name: 'x',
      targets: 'leader',
      uses: ['kill', 'files', 'cut', 'impair'],
      inject,
    });
    await expect(prepared.inject()).rejects.toThrow(message);
    expect(prepared.calls).toEqual([]);
  });
});

describe('a wrong definition', () => {
  const inject = (): void => undefined;

  it.each([
    ['letters, digits and dashes', { name: 'a,b' }],
    ['`name` of a fault to be a name, got undefined', { name: undefined }],
    ['did you mean "leader"', { targets: 'leadr' }],
    ['`inject` of the fault x to be a function, got "kill -9"', { inject: 'kill -9' }],
    ['did you mean "kill"', { uses: ['kil'] }],
    ['`uses` of the fault x to be an array of names', { uses: 'kill' }],
    ['which uses kill, to have `targets`', { uses: ['kill'] }],
    ['did you mean "mayCrashNodes"', { effects: { mayCrashNode: true } }],
  ])('of a fault is refused: %s', (message, fields) => {
    expect(() => defineNemesis({ name: 'x', inject, ...fields } as NemesisDefinition)).toThrow(
      message,
    );
  });

  it.each([
    ['the result of defineNemesis', { nemeses: [{ name: 'x', inject }] }],
    ['a fault to be an object, got "kill"', { nemeses: ['kill'] }],
    ['`nemeses` to be an array', { nemeses: defineNemesis({ name: 'x', inject }) }],
    ["`add` of a system's `membership` to be a function", { membership: { remove: inject } }],
    ['with `transfer` to have `leader`', { transfer: inject }],
  ])('in a system is refused: %s', async (message, fields) => {
    const load = async () =>
      createSystemFromDefinition({ ...base, ...fields } as SystemDefinition<unknown>);
    await expect(load()).rejects.toThrow(message);
  });
});
