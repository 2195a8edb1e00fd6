/*
 * A store of registers that behaves as MODE says: `correct`, `slow`, `wrong` (reads return a value that
 * was never written, and later it creates MARKER), `broken` (it exits at once), `crashing` (at its first write) or `announcing` (it creates MARKER once it is under load).
 */
import { writeFileSync } from 'node:fs';
import { createServer } from 'node:http';

const { PORT, MODE, MARKER = '', UNDER_LOAD_AT } = process.env;
if (MODE === 'broken') process.exit(7);

const values = new Map<string, string>();
let requests = 0;
let wrongAnswers = 0;

createServer(({ url = '' }, response) => {
  const [, key = '', written] = url.split('/');
  const isUnderLoad = ++requests >= Number(UNDER_LOAD_AT);
  if (written !== undefined) values.set(key, decodeURIComponent(written));
  const value =
    MODE === 'wrong' && isUnderLoad && values.has(key) ? '987654321' : (values.get(key) ?? null);
  if (MODE === 'crashing' && written !== undefined) process.exit(7);
  if (MODE === 'announcing' && isUnderLoad && values.size > 0) writeFileSync(MARKER, '');
  if (value === '987654321' && ++wrongAnswers === 20 && MARKER !== '') writeFileSync(MARKER, '');
  setTimeout(() => response.end(JSON.stringify({ value })), MODE === 'slow' ? 100 : 0);
}).listen(Number(PORT), '127.0.0.1');
