import { expect, it } from 'vitest';
import { Termination } from '../core/concurrent/termination.ts';
import { createSuiteDirectory } from '../core/testing/temporary-directory.ts';
import { createPageFile, stopAfterTermination } from './page-file.ts';

const directory = createSuiteDirectory();

function savePage(graceMs: number) {
  const controller = new AbortController();
  const store = stopAfterTermination(createPageFile(directory), controller.signal, graceMs);
  return { controller, load: store.save([1, 2]) };
}

it('a page cannot be read once the time after a termination has passed', () => {
  const { controller, load } = savePage(0);
  expect(load()).toEqual([1, 2]);
  controller.abort(new Termination('SIGTERM'));
  expect(load).toThrow('cut short by SIGTERM');
});

it.for([
  ['within the time after a termination', Infinity, new Termination('SIGTERM')],
  ['after Ctrl-C, which asks for a verdict', 0, undefined],
] as const)('a page can be read %s', ([, graceMs, reason]) => {
  const { controller, load } = savePage(graceMs);
  controller.abort(reason);
  expect(load()).toEqual([1, 2]);
});
