import { afterAll } from 'vitest';
import { type RunningServer, startServer } from '../server.ts';
import { type SampleStore, sampleStore } from './sample-store.ts';
import { type TestRequest, type TestResponse, sendRequest } from './send-request.ts';

/** A server with a temporary results directory, shared by the tests of one file. */
export interface ServedStore {
  readonly store: SampleStore;
  readonly url: string;
  readonly request: (path: string, options?: TestRequest) => Promise<TestResponse>;
  /** Submits the form that deletes a result as its page would, except for the given changes. */
  readonly requestDeletion: (id: string, changes?: TestRequest) => Promise<TestResponse>;
  /** Reads the live stream of a result. It yields all text so far whenever more arrives. */
  readonly follow: (id: string) => AsyncGenerator<string>;
}

/** Serves a sample results directory until the tests of the file end. */
export async function serveSampleStore(): Promise<ServedStore> {
  const store = sampleStore();
  const server = await serverOf(store);
  const { url } = server;
  afterAll(async () => {
    await server[Symbol.asyncDispose]();
    store[Symbol.dispose]();
  });
  return {
    store,
    url,
    request: (path, options) => sendRequest(url, path, options),
    async requestDeletion(id, changes = {}) {
      const { text } = await sendRequest(url, `/run/${id}`);
      const body = `token=${/name="token" value="(\w+)"/u.exec(text)?.[1] ?? ''}`;
      const headers = {
        'content-type': 'application/x-www-form-urlencoded',
        origin: url.slice(0, -1),
        'sec-fetch-site': 'same-origin',
        ...changes.headers,
      };
      return sendRequest(url, `/run/${id}/delete`, { method: 'POST', body, ...changes, headers });
    },
    async *follow(id) {
      const { body } = await fetch(`${url}run/${id}/live`);
      let text = '';
      for await (const chunk of body?.pipeThrough(new TextDecoderStream()) ?? []) {
        text += chunk;
        yield text;
      }
    },
  };
}

/** Starts a `dtest serve` server for a sample results directory on a free loopback port. */
export function serverOf({ path }: SampleStore): Promise<RunningServer> {
  return startServer({ store: path, hostname: '127.0.0.1', port: 0, remote: false });
}
