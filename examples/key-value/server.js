// A key-value store that keeps each key in a file. It has two bugs on purpose:
// its compare-and-set is not atomic, and it never syncs its files.
import { randomUUID } from 'node:crypto';
import { readFile, rename, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';

const host = process.env.HOST ?? '127.0.0.1';
const port = Number(process.env.PORT ?? 3000);
const dataDir = process.env.DATA_DIR ?? '.';

async function load(key) {
  try {
    return JSON.parse(await readFile(join(dataDir, `${key}.json`), 'utf8'));
  } catch (error) {
    if (error.code === 'ENOENT') return null;
    throw error;
  }
}

/** Replaces the file atomically, so that a killed process leaves no partial value. */
async function save(key, value) {
  const temporary = join(dataDir, `${randomUUID()}.tmp`);
  await writeFile(temporary, JSON.stringify(value));
  await rename(temporary, join(dataDir, `${key}.json`));
}

async function handle(method, key, body) {
  if (method === 'GET') return { status: 200, value: await load(key) };
  if (method === 'POST' && (await load(key)) !== body.expected) return { status: 409 };
  await save(key, body.value);
  return { status: 200 };
}

// GET /kv/:key responds with {"value": 1}. The value of a missing key is null.
// PUT /kv/:key {"value": 1} sets the value.
// POST /kv/:key {"expected": 1, "value": 2} is a compare-and-set. It responds with 409 on a mismatch.
createServer(async (request, response) => {
  const { method, url } = request;
  const [, key] = /^\/kv\/([\w-]+)$/.exec(url) ?? [];
  if (key === undefined || !['GET', 'PUT', 'POST'].includes(method))
    return response.writeHead(404).end();
  try {
    const body = method === 'GET' ? undefined : await json(request);
    const { status, value } = await handle(method, key, body);
    response
      .writeHead(status, { 'content-type': 'application/json' })
      .end(JSON.stringify({ value }));
  } catch (error) {
    response.writeHead(500).end(String(error));
  }
}).listen(port, host);
