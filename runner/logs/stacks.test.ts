// cspell:ignore Panicf
import { expect, it } from 'vitest';
import {
  findCrashingFunction,
  findFormerCrashingFunction,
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
  ['a lambda called by flush', 'operator', [frame('operator()'), frame('flush(int)')]],
  [
    'a lambda called by evict',
    'operator',
    [frame('operator()'), frame('operator()'), frame('evict')],
  ],
  ['the lambda at store.cc:7', 'operator', [frame('operator()', 'src/store.cc:7')]],
  ['__page_split', 'serve', [frame('__page_split'), frame('serve')]],
])('a crash is named after %s, and was named after %s in 0.4.0', (name, former, stack) => {
  expect(findCrashingFunction(stack)).toBe(name);
  expect(findFormerCrashingFunction(stack)).toBe(former);
});
