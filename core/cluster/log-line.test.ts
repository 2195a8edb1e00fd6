import { expect, it } from 'vitest';
import { dropTimestamp } from './log-line.ts';
import { findFirstError } from './log-summary.ts';

it.each([
  '{"t":{"$date":"2031-05-06T07:08:09Z"},"s":"I",  "c":"NETWORK","msg":"Ignoring error"}',
  '{"level":30,"msg":"retry failed"}',
  'ts=2031-05-06T07:08:09Z level=warn msg="ERROR from a peer"',
  '2031-05-06 07:08:09.1 [info] <0.9.0> starting error_logger',
  '2031-05-06 07:08:09,100 INFO  Runner - -XX:+ExitOnOutOfMemoryError',
  '2031-05-06T07:08:09Z\tinfo\tdial failed',
  'I0506 07:08:09.100 main.cc:3] no error so far',
  '[7] 2031/05/06 07:08:09.1 [WRN] Route failed',
  '7:S 06 May 2031 07:08:09.100 * Partial resynchronization failed',
  '2031-05-06 07:08:09 UTC [7] LOG:  last error was ignored',
])('the first error is not the lower line %s', (line) => {
  expect(findFirstError([line, 'cannot open: error 5'])).toBe('cannot open: error 5');
});

it.each([
  '{"s":"F","msg":"Invariant violated"}',
  'level=error msg="no INFO file"',
  '2031-05-06 07:08:09 [crit] no space',
  'F0506 07:08:09.100 main.cc:3] no space',
  'failed to load info',
  'panic: no INFO file',
])('%s is an error', (line) => {
  expect(findFirstError(['INFO ready', line])).toBe(line);
});

it.each([
  ['7:M 06 May 2031 07:08:09.100 # Bad header', 'Bad header'],
  ['Tue May  6 07:08:09 2031 Bad header', 'Bad header'],
  ['2031-05-06 07:08:09.1 UTC [7] PANIC:  bad header', 'PANIC:  bad header'],
  ['ERROR [2031-05-06T07:08:09+02:00] 3 bad headers', 'ERROR bad headers'],
  ['panic: bad header', 'panic: bad header'],
])('the line %s has the message %s', (line, message) => {
  expect(dropTimestamp(line)).toBe(message);
});
