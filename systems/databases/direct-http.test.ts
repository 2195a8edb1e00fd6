import { createServer, setGlobalProxyFromEnv } from 'node:http';
import { expect, it, onTestFinished } from 'vitest';
import { listen } from '../custom/testing/loopback.ts';
import { fetchDirectly } from './direct-http.ts';

it("reaches a node although the process has the user's proxy", async () => {
  await using node = createServer((_request, response) => response.end('node'));
  await using proxy = createServer((_request, response) => response.end('proxy'));
  const url = `http://127.0.0.1:${await listen(node)}`;
  onTestFinished(setGlobalProxyFromEnv({ http_proxy: `http://127.0.0.1:${await listen(proxy)}` }));
  const response = await fetchDirectly(url, { signal: new AbortController().signal });
  expect(await response.text()).toBe('node');
});

it('keeps the headers of a response', async () => {
  await using server = createServer((_, response) =>
    response.writeHead(404, { 'x-index': '7' }).end(),
  );
  const url = `http://127.0.0.1:${await listen(server)}`;
  const response = await fetchDirectly(url, { signal: new AbortController().signal });
  expect([response.status, response.headers.get('X-Index')]).toEqual([404, '7']);
});
