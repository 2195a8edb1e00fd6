import { afterAll, beforeAll } from 'vitest';
import { type RunningServer, startServer } from '../server.ts';
import { type TestResponse, type TestRequest, sendRequest } from './send-request.ts';
import { type SampleStore, sampleStore } from './sample-store.ts';

/** A server with a temporary results directory, shared by the tests of one file. */
export interface ServedStore {
  readonly store: () => SampleStore;
  readonly server: () => RunningServer;
  readonly request: (path: string, options?: TestRequest) => Promise<TestResponse>;
}

/** Serves a sample results directory for the duration of a test suite. */
export function servedStore(): ServedStore {
  let store: SampleStore | undefined;
  let server: RunningServer | undefined;
  beforeAll(async () => {
    store = sampleStore();
    server = await serverOf(store);
  });
  afterAll(async () => {
    await server?.[Symbol.asyncDispose]();
    store?.[Symbol.dispose]();
  });
  const begun = <Part>(part: Part | undefined): Part => {
    if (part === undefined) throw new Error('expected to be used in a test, when the server is up');
    return part;
  };
  return {
    store: () => begun(store),
    server: () => begun(server),
    request: (path, options = {}) => sendRequest(begun(server).url, path, options),
  };
}

/**
 * Starts a `dtest serve` server for a sample results directory on a free loopback port, without
 * live checks or comparisons.
 */
export function serverOf({ path }: SampleStore): Promise<RunningServer> {
  return startServer({
    store: path,
    hostname: '127.0.0.1',
    port: 0,
    remote: false,
    watch: () => null,
    compare: () => Promise.reject(new Error('expected two things to compare')),
  });
}
