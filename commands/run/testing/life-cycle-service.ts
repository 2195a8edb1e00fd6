// A key-value service for tests of a node's life cycle. Only n1 serves clients. Variables select what
// a node does besides; each is described where it is read.

import assert from 'node:assert';
import { appendFileSync, existsSync, readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';

const {
  ID: id = '',
  DATA_DIR: dataDir = '',
  REFUSES,
  GIVES_UP,
  SEALED,
  CHECKS_DATA,
  LOSES_DATA,
} = process.env;
const dataFile = join(dataDir, 'values.jsonl');
const startFile = join(dataDir, 'start.txt');

// What this start was given: an argument, a variable and a file.
const given = [process.argv[2], process.env.START, readFileSync(startFile, 'utf8')];
process.stdout.write(`started with ${given.join(' ')}\n`);

// REFUSES: the node exits, as one does that cannot reach its peers.
if (REFUSES !== undefined) {
  process.stderr.write('error: cannot join the cluster\n');
  process.exit(1);
}

// GIVES_UP: the node answers for a moment, and then exits as if it had failed to join.
const giveUp = (): unknown => setTimeout(() => process.exit(1), 400);

// CHECKS_DATA: the node has a file that must not change.
const checkedFile = join(dataDir, 'checked.bin');
const checkedText = 'x'.repeat(100);
if (CHECKS_DATA !== undefined && !existsSync(checkedFile)) appendFileSync(checkedFile, checkedText);
if (CHECKS_DATA !== undefined && readFileSync(checkedFile, 'utf8') !== checkedText) {
  process.stderr.write('fatal: checked.bin is damaged\n');
  process.exit(2);
}

const lines = existsSync(dataFile) ? readFileSync(dataFile, 'utf8').trim().split('\n') : [];
const values = new Map(lines.map((line) => JSON.parse(line) as [string, number]));
// LOSES_DATA: the keys from before this start can be neither read nor written.
const lostKeys = new Set(LOSES_DATA === undefined ? [] : values.keys());
// SEALED: the node serves nothing until it is unsealed.
let isSealed = SEALED !== undefined;

function respond(route: string | undefined, key: string, value: number): [number, string] {
  if (route === 'unseal') isSealed = false;
  if (isSealed) return [503, 'sealed'];
  if (route !== 'get' && route !== 'put') return [200, '{}'];
  try {
    assert(id === 'n1', 'not the primary');
  } catch (error) {
    process.stdout.write(`rejected a request: ${String(error)}\n`);
    return [503, 'not the primary'];
  }
  if (lostKeys.has(key)) return [410, 'the volume is gone'];
  if (route === 'put') {
    appendFileSync(dataFile, `${JSON.stringify([key, value])}\n`);
    values.set(key, value);
  }
  return [200, JSON.stringify({ value: values.get(key) ?? null })];
}

createServer((request, response) => {
  if (GIVES_UP !== undefined) giveUp();
  const [, route, key = '', value] = (request.url ?? '').split('/');
  const [status, body] = respond(route, key, Number(value));
  response.statusCode = status;
  response.end(body);
}).listen(Number(process.env.PORT), process.env.HOST);
