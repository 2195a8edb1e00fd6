// cspell:ignore Panicf
import { expect, it } from 'vitest';
import type { ThreadStack } from '../../core/simulation/stacks.ts';
import {
  findDeadlock,
  summarizeStacks,
  findCrashingFunction,
  findThrowingFunction,
} from './stacks.ts';

const logger = [
  ['example.com/logging/core.(*Entry).Write', 'example.com/logging@v1.2.0/core/entry.go:9'],
  ['example.com/logging.(*Logger).Panicf', 'example.com/logging@v1.2.0/logger.go:4'],
];
const library = ['example.com/tree.(*Node).split', 'example.com/tree@v0.3.0/node.go:7'];
const own = ['main.put', 'kv/main.go:12'];

it.each([
  [[...logger, own], 'main.put'],
  [[...logger, library], 'tree.(*Node).split'],
  [[['panic', 'runtime/panic.go:1'], library, own], 'main.put, at tree.(*Node).split'],
])('a panic is named by the code that has failed, and not by its logger (%#)', (frames, name) => {
  const report = frames.flatMap(([call, place]) => [`${call}(0x1)`, `\t${place} +0x5`]);
  expect(findThrowingFunction(['panic: no', '', 'goroutine 1 [running]:', ...report])).toBe(name);
});

const frame = (name: string, location = 'store.cc:7') => ({
  name,
  location,
  origin: 'own' as const,
});

it.each([
  ['a lambda called by flush', [frame('operator()'), frame('flush(int)')]],
  ['a lambda called by evict', [frame('operator()'), frame('operator()'), frame('evict')]],
  ['the lambda at store.cc:7', [frame('operator()', 'src/store.cc:7')]],
  ['__page_split', [frame('__page_split'), frame('serve')]],
])('a crash is named after %s', (name, stack) => {
  expect(findCrashingFunction(stack)).toBe(name);
});

function createThread(id: string, name: string, holder?: string): ThreadStack {
  const waitsForLock = holder !== undefined;
  return {
    id,
    state: waitsForLock ? 'a lock' : 'chan send',
    waitsForLock,
    lockHolder: holder ? { id: holder, takenAt: `kv.go:${holder}0` } : undefined,
    frames: [frame(name, `kv.go:${id}`)],
  };
}

it.each([
  [
    'at the end of a chain',
    [createThread('1', 'get', '2'), createThread('2', 'put', '3'), createThread('3', 'apply')],
    'whose holder took it at kv.go:30 and waits in chan send in apply at kv.go:3; that blocks threads in get at kv.go:1, and in put at kv.go:2',
  ],
  [
    'that has ended',
    [createThread('1', 'get', '2')],
    'whose holder took it at kv.go:20 and has ended; that blocks threads in get at kv.go:1',
  ],
  [
    'in a cycle',
    [createThread('1', 'get', '2'), createThread('2', 'put', '1')],
    'whose holder took it at kv.go:10 and waits in a lock in get at kv.go:1; that blocks threads in get at kv.go:1, and in put at kv.go:2',
  ],
  ['only if it is known', [createThread('1', 'get', '')], 'in get at kv.go:1'],
])('a deadlock names a holder %s', (_, threads, text) => {
  expect(findDeadlock(threads, threads)?.text).toBe(`hangs at a lock ${text}`);
});

it('the stacks of a hung node begin with the holder of its lock', () => {
  const threads = [
    createThread('1', 'idle'),
    createThread('2', 'get', '3'),
    createThread('3', 'apply'),
  ];
  expect(summarizeStacks(new Map([['n2', threads]]))).toEqual([
    'n2, holding the lock: kv.go:3 (apply) waits in chan send',
    'n2: kv.go:2 (get) waits in a lock',
    'n2: kv.go:1 (idle) waits in chan send',
  ]);
});
