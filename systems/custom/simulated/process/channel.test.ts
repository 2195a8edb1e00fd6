import { once } from 'node:events';
import { expect, it } from 'vitest';
import { Channel, type Methods, asListener } from './channel.ts';

/** Returns dtest's end of a channel whose other end has these methods. */
function connect(methods: Methods): Channel {
  const own: Channel = new Channel({
    write: (line) => queueMicrotask(() => other.receive(line)),
    methods: {},
    canLend: true,
  });
  const other: Channel = new Channel({
    write: (line) => queueMicrotask(() => own.receive(line)),
    methods,
    canLend: false,
  });
  return own;
}

it.each([[2n ** 70n], [NaN], [undefined], [[undefined, null, -Infinity]], [{ text: 'a\n\u001E' }]])(
  'the value %s is the same after a round trip',
  async (value) => {
    expect(await connect({ echo: (given) => given }).call('echo', [value])).toEqual(value);
  },
);

it('an error keeps its name, code, stack and causes, whatever else it holds', async () => {
  const cause = Object.assign(new Error('reset', { cause: undefined }), { code: 'ECONNRESET' });
  const error = Object.assign(new TypeError('failed', { cause }), { toJSON: () => null });
  Object.assign(error, { self: error });
  const received = await connect({ fail: () => Promise.reject(error) })
    .call('fail', [])
    .catch((thrown: unknown) => thrown);
  expect(received).toMatchObject({ name: 'TypeError', stack: error.stack });
  expect(received).toHaveProperty('cause.code', 'ECONNRESET');
  expect(Object.hasOwn((received as Error).cause as Error, 'cause')).toBe(true);
});

it('a result that cannot be copied is an error of its call', async () => {
  const cycle: unknown[] = [];
  cycle.push(cycle);
  await expect(connect({ get: () => cycle }).call('get', [])).rejects.toThrow('circular');
});

it('an object with methods is one object at each end', async () => {
  const node = { id: 'n1', ask: (text: string) => `${text}!` };
  const context = { nodes: [node], find: () => node, isOwn: (given: unknown) => given === node };
  const hook = async ({ nodes: [first], find, isOwn }: typeof context): Promise<unknown[]> => {
    const [found, ...answers] = await Promise.all(
      [find(), isOwn(first), first?.ask('a')].map((each) => Promise.resolve(each)),
    );
    return [found === first, ...answers];
  };
  expect(await connect({ hook }).call('hook', [context])).toEqual([true, true, 'a!']);
});

it.each(['before', 'after'])('a signal that aborts %s the call has its reason', async (when) => {
  const wait = async (signal: AbortSignal): Promise<void> => {
    if (!signal.aborted) await once(signal, 'abort');
    signal.throwIfAborted();
  };
  const controller = new AbortController();
  if (when === 'before') controller.abort(new Error('late'));
  const waiting = connect({ wait }).call('wait', [controller.signal]);
  controller.abort(new Error('late'));
  await expect(waiting).rejects.toThrow('late');
});

it.each([
  [true, ['during']],
  [false, ['during', 'after']],
])('if a call is brief (%s), its listener hears %j', async (isBrief, expected) => {
  let kept: ((text: string) => void) | undefined;
  const channel = connect({
    keep(listener: (text: string) => void) {
      kept = listener;
      listener('during');
    },
    use: () => kept?.('after'),
  });
  const heard: string[] = [];
  await channel.call('keep', [asListener((text: string) => void heard.push(text))], { isBrief });
  await channel.call('use', []);
  expect(heard).toEqual(expected);
});
