// Sends integers that a double cannot tell apart through the formats, checkers, clients and reports.
import { createServer as createHttpServer } from 'node:http';
import { type Server, createServer } from 'node:net';
import { text } from 'node:stream/consumers';
import { describe, expect, it, onTestFinished } from 'vitest';
import type { Op } from '../../core/history/event.ts';
import { rngOf } from '../../core/math/rng.ts';
import type { Client } from '../../core/system/system.ts';
import { formats } from '../../histories/formats/index.ts';
import { createFunctionClient } from '../../systems/custom/clients/function-client.ts';
import { createHttpClient } from '../../systems/custom/clients/http-client.ts';
import { http } from '../../systems/custom/clients/http-requests.ts';
import { createProgramPool } from '../../systems/custom/clients/program-client.ts';
import { program } from '../../systems/custom/clients/program.ts';
import { createTextClient } from '../../systems/custom/clients/text-client.ts';
import { resp, shell, tcp } from '../../systems/custom/clients/text-requests.ts';
import { createClientOptions, listen } from '../../systems/custom/testing/loopback.ts';
import { checkText } from '../testing/check-text.ts';
import { checkAndDraw } from './check-and-draw.ts';
import type { CheckOptions } from './check.ts';

const rng = rngOf(Number(process.env.DTEST_PROPERTY_SEED ?? 1), 'large integers');
const base = BigInt(rng.int(2 ** 29, 2 ** 30)) << 32n;
/** All three round to the same double. */
const [a, b, c] = [base + 1n, base + 2n, base + 3n];

type Access = readonly [op: 'read' | 'write', key: bigint, value: bigint];

/** Valid if it reads `b`. Rounded keys would make that invalid, and rounded values would make `a` valid. */
const listAccesses = (read: bigint): readonly Access[] => [
  ['write', a, a],
  ['write', a, b],
  ['write', b, c],
  ['read', a, read],
];

function listEvents(accesses: readonly Access[]) {
  return accesses.flatMap(([f, key, value], at) => [
    { index: 2 * at, type: 'invoke', f, key, value: f === 'read' ? null : value },
    { index: 2 * at + 1, type: 'ok', f, key, value },
  ]);
}

type Writer = (accesses: readonly Access[]) => string;
type Event = ReturnType<typeof listEvents>[number];

const byEvent =
  (format: (event: Event) => string, separator = '\n'): Writer =>
  (accesses) =>
    `${listEvents(accesses).map(format).join(separator)}\n`;
const byAccess =
  (format: (access: Access, at: number) => string, separator = '\n'): Writer =>
  (accesses) =>
    `${accesses.map(format).join(separator)}\n`;
const toJson = ({ type, f, key, value }: Event): string =>
  `{"process":${c},"type":"${type}","f":"${f}","key":${key},"value":${value}}`;
const toColumns = ({ type, f, key, value }: Event): string =>
  `0\t:${type}\t:${f}\t[${key} ${value ?? 'nil'}]`;
const toDbcop = ([op, key, value]: Access): string =>
  `{"events":[{"${op === 'read' ? 'Read' : 'Write'}":{"variable":${key},"version":${value}}}],"committed":true}`;

const writers: Readonly<Record<string, Writer>> = {
  'dtest-jsonl': byEvent(
    ({ index, type, f, key, value }) =>
      `{"index":${index},"timeNs":${index},"process":0,"phase":"${type}","op":"${f}","key":${key},"value":${value}}`,
  ),
  jsonl: byEvent(toJson),
  'upper-jsonl': byEvent((event) => toJson({ ...event, type: event.type.toUpperCase() })),
  'jepsen-json': (accesses) => `[${byEvent(toJson, ',\n')(accesses)}]`,
  'jepsen-edn': byEvent(
    ({ type, f, key, value }) =>
      `{:process 0, :type :${type}, :f :${f}, :value [${key}N ${value === null ? 'nil' : `${value}.0M`}]}`,
  ),
  'jepsen-text': byEvent(toColumns),
  'jepsen-log': byEvent((event) => `INFO  jepsen.util - ${toColumns(event)}`),
  'session-txt': byAccess(([op, key, value]) => `${op[0]} ${key} ${value}`, '\n-----\n'),
  'plume-txt': byAccess(([op, key, value], at) => `${op[0]}(${key},${value},0,${a + BigInt(at)})`),
  'dbcop-json': (accesses) => `[[${accesses.map(toDbcop).join()}]]`,
  csv: (accesses) =>
    `client,op,key,value,start_ms,end_ms\n${byAccess((access, at) => `${c},${access.join()},${2 * at + 1},${2 * at + 2}`)(accesses)}`,
  lines: byAccess(
    ([op, key, value], at) =>
      `op=${op} key=${key} value=${value} start=${2 * at + 1} end=${2 * at + 2}`,
  ),
};

const mapping = (({ op, key, value, start, end }: Record<string, string>) => {
  const values = op === 'read' ? { output: value } : { input: value };
  return { process: 0, op, key, ...values, start, end, outcome: 'ok' };
}) as CheckOptions['mapping'];

it.each(Object.keys(formats))('%s keeps every digit of keys and values', async (format) => {
  const options = { format, ...(format === 'lines' && { mapping }) };
  const valid = await checkText('history', writers[format]!(listAccesses(b)), options);
  expect(valid.verdict.valid, valid.verdict.summary).toBe('valid');
  const stale = await checkText('history', writers[format]!(listAccesses(a)), options);
  expect(stale.verdict.valid, stale.verdict.summary).toBe('invalid');
  expect(JSON.stringify(stale)).toContain(String(a));
});

const putLeased = (lease: bigint): string =>
  `request {"Type":"txn","Txn":{"OperationsOnSuccess":[{"Type":"put-operation","Put":{"Key":"k","LeaseID":${lease}}}]}} {"Revision":2,"Txn":{"Results":[{}]}}`;

// Each script has operations as `name input output`, and is valid with `b` but not with `a`.
it.each<[CheckOptions, (last: bigint) => string]>([
  [
    { model: 'versioned-register' },
    (n) => `write 1 {"version":${a}}; write 2 {"version":${b}}; cas [${n},3] {"version":${c}}`,
  ],
  [
    { model: 'etcd' },
    (n) =>
      `request {"Type":"leaseGrant","LeaseGrant":{"LeaseID":${b}}} {"Revision":1}; ${putLeased(n)}`,
  ],
  [{ model: 'counter' }, (n) => `add ${c} ${c}; decrement 1 1; read null ${n}`],
  [{ model: 'kv' }, (n) => `put ${a} ${a}; increment 1 ${b}; get null ${n}`],
  [{ model: 'fenced-mutex' }, (n) => `acquire null ${a}; release null null; acquire null ${n}`],
  [
    { model: 'priority-queue' },
    (n) => `enqueue ${b} null; enqueue ${a} null; dequeue null ${a + b - n}`,
  ],
  [{ checker: 'monotonic' }, (n) => `read null ${b}; read null ${n}`],
  [{ checker: 'unique-ids' }, (n) => `generate null ${a}; generate null ${n}`],
  [{ checker: 'set-full' }, (n) => `add ${b} ${b}; read null [${n}]`],
  [{ checker: 'watch' }, (n) => `change 1 1; change 2 2; watch 0 [[${a},1],[${n},2]]`],
  [
    { checker: 'kafka' },
    (n) =>
      `send [["send","k",1]] [["send","k",[${b},1]]]; poll [["poll"]] [["poll",{"k":[[${n},1]]}]]`,
  ],
])('%j computes with every digit', async (options, createScript) => {
  const check = async (last: bigint) => {
    const lines = createScript(last)
      .split('; ')
      .flatMap((step) => {
        const [f, ...values] = step.split(' ');
        return ['invoke', 'ok'].map(
          (type, at) => `{"process":0,"type":"${type}","f":"${f}","value":${values[at]}}\n`,
        );
      });
    return (await checkText('history.jsonl', lines.join(''), options)).verdict;
  };
  expect(await check(b)).toMatchObject({ valid: 'valid' });
  expect(await check(a)).toMatchObject({ valid: 'invalid' });
});

it('the summary and the page show every digit of the bigints in events', async () => {
  const events = listEvents(listAccesses(a)).map((event) => ({ process: 0, ...event }));
  const { valid, files, page } = await checkAndDraw({ events }, 'dtest check');
  expect(valid).toBe('invalid');
  for (const output of [JSON.stringify(files), JSON.stringify(page)]) {
    expect(output).toContain(String(b));
    expect(output).not.toContain(String(Number(b)));
  }
});

// grpc-client.test.ts has the server for gRPC's 64-bit fields.
describe('a client whose service returns the key as a number', () => {
  const serve = async (server: Server) => {
    onTestFinished(() => void server.close());
    return createClientOptions(await listen(server));
  };
  const serveText = (prefix: string) =>
    serve(
      createServer((socket) =>
        socket.on('data', (data) =>
          socket.write(`${prefix}${/\d{16,}/.exec(String(data))?.[0]}\r\n`),
        ),
      ),
    );
  const echo = createHttpServer(
    (request, response) => void text(request).then((body) => response.end(body)),
  );
  const script = `require('readline').createInterface(process.stdin).on('line', (line) => {
    const { id, key = null } = JSON.parse(line);
    console.log('{"id":' + id + ',"ok":' + key + '}');
  })`;

  const clients: Readonly<Record<string, () => Promise<Client>>> = {
    http: async () =>
      createHttpClient(http({ read: 'POST / {"id": {numericKey}} -> id' }), await serve(echo)),
    resp: async () => createTextClient(resp({ read: 'GET {key}' }), await serveText(':'), '.'),
    tcp: async () => createTextClient(tcp({ read: 'GET {key}' }), await serveText(''), '.'),
    shell: async () => createTextClient(shell({ read: 'echo {key}' }), await serveText(''), '.'),
    functions: async () =>
      createFunctionClient({ read: ({ key }) => BigInt(key) }, await serveText('')),
    async program() {
      const pool = createProgramPool(program([process.execPath, '-e', script]), '.');
      onTestFinished(() => pool.close());
      return pool.connect(await serveText(''));
    },
  };

  it.each(Object.entries(clients))('keeps every digit: %s', async (_, connect) => {
    await using client = await connect();
    const read: Op = { op: 'read', key: String(a), value: null };
    expect(await client.invoke(read)).toMatchObject({ phase: 'ok', value: String(a) });
  });
});
