import { once } from 'node:events';
import { type ServerResponse, createServer } from 'node:http';
import { describe, expect, it, onTestFinished } from 'vitest';
import { withSleep } from '../../core/time/clock.ts';
import type { Cluster } from '../../core/cluster/cluster.ts';
import type { OpEvent, OpStage } from '../../core/history/event.ts';
import { http, program, shell } from '../../index.ts';
import { withDerivedOperations } from '../../systems/bundled/derived.ts';
import type { SystemDefinition } from '../../systems/custom/definition.ts';
import { attachSystem } from '../../systems/custom/testing/attached-system.ts';
import { listen } from '../../systems/custom/testing/loopback.ts';
import { createRecorder, noSink } from '../recorder.ts';
import { maxLateMs, maxPendingOperations } from './late-responses.ts';
import { createWorkers } from './workers.ts';

type ClientDefinition = SystemDefinition<unknown>['client'];

const timeoutMs = 700;
const running = new AbortController().signal;
const httpClient = http({ read: 'GET /{key}' });
const clientProgram = `
  let url;
  readline.createInterface({ input: process.stdin }).on('line', async (line) => {
    const request = JSON.parse(line);
    url ??= request.url;
    const ok = request.op === 'open' ? null : await (await fetch(url + '/' + request.key)).json();
    console.log(JSON.stringify({ id: request.id, ok }));
  });`;
const clients: Readonly<Record<string, ClientDefinition>> = {
  http: httpClient,
  function: {
    read: async ({ key }, { url, signal }) =>
      (await fetch(`${url}/${key}`, { signal }))
        .text()
        .then((text) => JSON.parse(text) as number | null),
  },
  program: program([process.execPath, '-e', clientProgram]),
  shell: shell({
    read: `'${process.execPath}' -e "http.get('http://{host}:{port}/{key}', (body) => body.pipe(process.stdout))"`,
  }),
};

/** Starts one worker, a server that holds every read of the key `held`, and a clock that the test fires. */
async function start(client: ClientDefinition, op = 'read') {
  const server = createServer(({ url }, response) => {
    if (url === '/held') server.emit('held', response);
    else response.end('null');
  });
  const addresses = [`127.0.0.1:${await listen(server)}`];
  const { system: own, node } = await attachSystem({ addresses, client });
  const system = withDerivedOperations(own, [op]);
  const timers = new Map<() => void, number>();
  const after = (delayMs: number, act: () => void) => {
    timers.set(act, delayMs);
    return () => void timers.delete(act);
  };
  const fire = (delayMs: number): void => {
    for (const [act, own] of [...timers]) if (own === delayMs && timers.delete(act)) act();
  };
  const clock = { ...withSleep({ nowNs: () => 0, after }), sleep: () => Promise.resolve() };
  const cluster = { nodes: [node] } as unknown as Cluster;
  const workers = createWorkers({
    cluster,
    system,
    clock,
    timeoutMs,
    concurrency: 1,
    settings: {},
    workload: {},
  });
  const recorder = createRecorder(noSink, clock);
  const seenByGenerator: string[] = [];
  onTestFinished(async () => {
    server.close().closeAllConnections();
    await workers[Symbol.asyncDispose]();
    await system.driver.close?.();
  });
  const read = (key: string, stage?: OpStage): Promise<void> => {
    const draws = [{ op: { op, key, value: null } }];
    const take = () => Promise.resolve(draws.pop() ?? null);
    return workers.work(
      { take, update: ({ phase }) => void seenByGenerator.push(phase) },
      recorder,
      stage,
    );
  };
  const timeOut = async (stage?: OpStage): Promise<ServerResponse> => {
    const reading = read('held', stage);
    const [response] = (await once(server, 'held')) as [ServerResponse];
    fire(timeoutMs);
    await reading;
    return response;
  };
  const listEvents = () => recorder.since(0) as readonly OpEvent[];
  return { workers, fire, read, timeOut, listEvents, seenByGenerator };
}

describe.each(Object.entries(clients))('after a timeout of a %s client', (_, client) => {
  it('the worker moves on, and the response completes the operation', async () => {
    const { workers, read, timeOut, listEvents, seenByGenerator } = await start(client);
    const response = await timeOut();
    await read('other');
    response.end('41');
    await workers.awaitLateResponses(running);
    expect(listEvents()).toMatchObject([
      { process: 0, phase: 'invoke' },
      { process: 1, phase: 'invoke' },
      { process: 1, phase: 'ok', value: null },
      { process: 0, phase: 'ok', value: 41, timedOutNs: 0 },
    ]);
    expect(seenByGenerator).toEqual(['invoke', 'info', 'invoke', 'ok']);
  });

  it('the connection is closed at the time limit', async () => {
    const { workers, fire, timeOut, listEvents } = await start(client);
    const closed = once(await timeOut(), 'close');
    fire(maxLateMs);
    await Promise.all([closed, workers.awaitLateResponses(running)]);
    expect(listEvents()).toMatchObject([{ phase: 'invoke' }, { reason: 'timeout', timedOutNs: 0 }]);
  });
});

it('a limited number of operations stay open, and a stopped run completes them at once', async () => {
  const { workers, fire, timeOut, listEvents } = await start(httpClient);
  const listCompletions = () => listEvents().filter(({ phase }) => phase !== 'invoke');
  for (let count = 0; count <= maxPendingOperations; count++) await timeOut();
  expect(listCompletions()).toMatchObject([{ process: maxPendingOperations, reason: 'timeout' }]);
  const finished = workers.awaitLateResponses(AbortSignal.abort());
  fire(0);
  await finished;
  expect(listCompletions()).toHaveLength(maxPendingOperations + 1);
});

it('an operation that is derived from another one completes late too', async () => {
  const { workers, timeOut, listEvents } = await start(
    http({ increment: 'POST /{key}' }),
    'generate',
  );
  (await timeOut()).end('8');
  await workers.awaitLateResponses(running);
  expect(listEvents().at(-1)).toMatchObject({ op: 'generate', phase: 'ok', value: 8 });
});

it('a final read ends at its timeout', async () => {
  const { timeOut, listEvents } = await start(httpClient);
  await timeOut('recovery');
  expect(listEvents()).toMatchObject([{ phase: 'invoke' }, { phase: 'fail', reason: 'timeout' }]);
});
