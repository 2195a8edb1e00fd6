/*
 * A correct store of registers that has the defect DEFECT at its write number AT_WRITE. To be
 * interrupted, it creates the file `waiting` in SHARED_DIR, and waits until that is removed.
 */
import { appendFileSync, existsSync, readFileSync, writeFileSync, writeSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

const { PORT, DEFECT, AT_WRITE, AT_START, DATA_DIR = '', SHARED_DIR = '' } = process.env;

/** Counts in a file, which outlives the process. */
function increment(path: string): number {
  appendFileSync(path, '.');
  return readFileSync(path).length;
}

const start = increment(join(SHARED_DIR, 'starts'));

async function showDefect(): Promise<void> {
  if (DEFECT === 'crash') process.exit(7);
  if (DEFECT === 'log violation') writeSync(1, 'totals differ\n');
  if (DEFECT !== 'interruption' || start !== Number(AT_START)) return;
  const path = join(SHARED_DIR, 'waiting');
  writeFileSync(path, '');
  while (existsSync(path)) await sleep(10);
}

createServer(({ url = '' }, response) => {
  const [, key, value] = url.split('/');
  const path = join(DATA_DIR, `${key}.values`);
  if (value === undefined) {
    const last = existsSync(path) ? readFileSync(path, 'utf8').split('\n').at(-2) : undefined;
    response.end(JSON.stringify({ value: last ?? null }));
    return;
  }
  appendFileSync(path, `${decodeURIComponent(value)}\n`);
  if (increment(join(DATA_DIR, 'writes')) === Number(AT_WRITE))
    void showDefect().then(() => response.end('{}'));
  else response.end('{}');
}).listen(Number(PORT), '127.0.0.1', () => writeSync(1, 'listening\n'));
