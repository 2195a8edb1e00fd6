// A node that runs the function that a client sends it, so that a test can keep both in one place.
import { createRequire } from 'node:module';
import { connect } from 'node:net';
import { defineNode } from '../../../../bundled/async-node/define-node.ts';
import type { Probe, ProbeContext } from './probe.ts';

function connectQuietly(): void {
  try {
    connect(1, 'n2');
  } catch {
    // The refusal must count anyway.
  }
}

function fail(): never {
  throw new RangeError('out of luck');
}

const memory = {};

export default defineNode({
  name: 'probe',
  main(env) {
    const context: ProbeContext = {
      env,
      memory,
      syncFs: createRequire(import.meta.url)('fs') as ProbeContext['syncFs'],
      require: createRequire(import.meta.url) as ProbeContext['require'],
      importStream: () => import('node:stream'),
      hostName: env.self,
      serve(handler) {
        env.onFetch(handler);
        return Promise.resolve(`http://${env.self}:8080`);
      },
      connectQuietly,
      fail,
    };
    env.serve(({ op, value }) => (globalThis.eval(op) as Probe)(context, value as never));
  },
});
