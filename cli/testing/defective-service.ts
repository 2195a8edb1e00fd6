/*
 * A correct store of registers that has the defect DEFECT at its write number AT_WRITE. Its rows are in
 * SHARED_DIR, and outlive it. To be interrupted, it creates the file `waiting` there, and waits until that is removed.
 */
import {
  appendFileSync,
  existsSync,
  mkdirSync,
  readFileSync,
  statSync,
  writeFileSync,
  writeSync,
} from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

const { HOST, PORT, DEFECT, AT_WRITE, AT_START, DATA_DIR = '', SHARED_DIR = '' } = process.env;
const lagMs = 30;
const rowsDirectory = join(SHARED_DIR, 'rows');
mkdirSync(rowsDirectory, { recursive: true });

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

/** Returns the value of a key. With stale reads, a new value shows only after a while. */
function readValue(path: string): string | null {
  if (!existsSync(path)) return null;
  const isLagging = DEFECT === 'stale reads' && Date.now() - statSync(path).mtimeMs < lagMs;
  return (
    readFileSync(path, 'utf8')
      .split('\n')
      .at(isLagging ? -3 : -2) ?? null
  );
}

createServer(({ url = '' }, response) => {
  const [, key = '', value] = url.replace(/\?.*/, '').split('/');
  const path = join(rowsDirectory, key);
  if (value === undefined) {
    response.end(JSON.stringify({ value: readValue(path) }));
    return;
  }
  appendFileSync(path, `${decodeURIComponent(value)}\n`);
  if (increment(join(DATA_DIR, 'writes')) === Number(AT_WRITE))
    void showDefect().then(() => response.end('{}'));
  else response.end('{}');
}).listen(Number(PORT), HOST, () => writeSync(1, 'listening\n'));
