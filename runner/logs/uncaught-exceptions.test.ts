import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import { findUncaughtExceptions, normalizeLine } from './uncaught-exceptions.ts';

function find(log: string): [message: string, isConclusive: boolean][] {
  const exceptions = findUncaughtExceptions(`listening\n${log}\nlistening\n`);
  return exceptions.map(({ message, isConclusive }) => [message, isConclusive]);
}

async function runNode(script: string): Promise<string> {
  return (await execa(process.execPath, ['--eval', script], { reject: false })).stderr;
}

describe('in the output of Node.js', () => {
  it.each([
    ['throw new RangeError("no such slot")', 'RangeError: no such slot'],
    ['Promise.reject(Object.assign(new Error("lost"), { term: 3 }))', 'Error: lost'],
    ['setImmediate(() => { throw { term: 3 } })', '{ term: 3 }'],
  ])('finds %s', async (script, message) => {
    expect(find(await runNode(script))).toEqual([[message, true]]);
  });

  it('finds each crash behind the labels of a process manager', async () => {
    const log = (await runNode('null.term')).replaceAll(/^/gm, 'kv.1   | ');
    const crash = ["TypeError: Cannot read properties of null (reading 'term')", true];
    expect(find(`${log}\n${log}`)).toEqual([crash, crash]);
  });

  it('ignores a handled error, also if a version banner follows', async () => {
    const script = `try { null.term } catch (error) { console.error(error) }
      console.error('ready\\n\\nNode.js ' + process.version)`;
    expect(find(await runNode(script))).toEqual([]);
  });
});

// Shortened output of small programs under Go 1.19, OpenJDK 17, Python 3.11 and Rust 1.95.
const goPanic = 'panic: runtime error: index out of range [7] with length 1';
const javaError = 'java.lang.IllegalStateException: term went backwards';
const pythonError = 'ValueError: term went backwards';

function printPython(firstFrame: string): string {
  return `Traceback (most recent call last):
  File "/srv/app.py", line 6, in ${firstFrame}
    apply()
  File "/srv/app.py", line 2, in apply
    def apply(): raise ValueError("term went backwards")
                 ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
${pythonError}`;
}

it.each([
  ['a Go panic', `${goPanic}\n\ngoroutine 1 [running]:\nmain.apply(...)`, [[goPanic, true]]],
  ['a recovered Go panic', `${goPanic}\n\ngoroutine 1 [running]:\nruntime/debug.Stack()`, []],
  [
    'an uncaught Java exception',
    `Exception in thread "main" ${javaError}\n\tat App.apply(App.java:1)`,
    [[`Exception in thread "main" ${javaError}`, true]],
  ],
  ['a handled Java exception', `${javaError}\n\tat Pool.uncaughtException(Pool.java:9)`, []],
  ['a Python traceback from the entry point', printPython('<module>'), [[pythonError, false]]],
  ['a handled Python exception', `ERROR:root:request failed\n${printPython('serve')}`, []],
  [
    'a Rust panic in the main thread',
    "thread 'main' (9043) panicked at app.rs:1:13:\nterm went backwards",
    [["thread 'main' (9043) panicked at app.rs:1:13: term went backwards", true]],
  ],
  [
    'a Rust panic in another thread',
    "thread '<unnamed>' (9045) panicked at app.rs:1:13:\nterm went backwards",
    [["thread '<unnamed>' (9045) panicked at app.rs:1:13: term went backwards", false]],
  ],
  [
    'the message of a last-resort handler',
    'uncaughtException: EPIPE',
    [['uncaughtException: EPIPE', false]],
  ],
])('classifies %s', (_, log, expected) => {
  expect(find(log)).toEqual(expected);
});

it('a long line is the same text with and without its time label', () => {
  const line = `{"level":"fatal","stacktrace":"${'frame '.repeat(400)}"}`;
  expect(normalizeLine(`12.710923 | ${line}`)).toBe(normalizeLine(line));
});
