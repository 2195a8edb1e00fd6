import { globSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import type { FileHandle } from 'node:fs/promises';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import type * as dtest from '../../../index.ts';
import { runNatively, runSimulated, simulateProbes } from './testing/cluster.ts';
import type { Probe } from './testing/probe.ts';

describe('a simulated node refuses what would reach the real machine', () => {
  // Each of these works in Node.js, without leaving this process or its temporary directory.
  const uses: Record<string, Probe> = {
    'used net.Socket': ({ require }) => new (require('net').Socket)().pending,
    'used http.createServer': ({ require }) => require('http').createServer().listening,
    'used dgram.createSocket': ({ require }) =>
      typeof require('dgram').createSocket('udp4').close(),
    'used dns.getServers': ({ require }) => typeof require('dns').getServers(),
    'used child_process.spawnSync': ({ require }) =>
      require('child_process').spawnSync('true').status,
    'used worker_threads.MessageChannel': ({ require }) =>
      typeof new (require('worker_threads').MessageChannel)(),
    'used async_hooks.AsyncLocalStorage': ({ require }) =>
      typeof new (require('async_hooks').AsyncLocalStorage)(),
    'used fs.realpathSync': ({ require }) => require('fs').realpathSync('/'),
    'named a file by something other': ({ require }) => require('fs').existsSync(Buffer.from('/')),
    'used a standard stream as a file': ({ require }) => require('fs').writeSync(2, ''),
    'used os.freemem': ({ require }) => require('os').freemem(),
    'used process.stdin.listenerCount': () => process.stdin.listenerCount('data'),
    'used process.cpuUsage': () => process.cpuUsage(),
    'used performance.eventLoopUtilization': ({ require }) =>
      require('perf_hooks').performance.eventLoopUtilization(),
    'used crypto.generateKeyPairSync': ({ require }) =>
      typeof require('crypto').generateKeyPairSync('ed25519'),
    'used crypto.createHash().write': ({ require }) =>
      require('crypto').createHash('sha1').write('a'),
    'used crypto.subtle.generateKey': async () =>
      (await crypto.subtle.generateKey({ name: 'HMAC', hash: 'SHA-1' }, false, ['sign'])).type,
    'used zlib.createGzip': ({ require }) => require('zlib').createGzip().destroy().destroyed,
    'used Blob': () => new Blob(['a']).text(),
    'used ReadableStream': () => new ReadableStream().locked,
    'used a body as a stream.getReader': () => typeof new Response('a').body?.getReader(),
    'used Atomics.wait': () => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 1),
    'used Atomics.waitAsync': () =>
      Atomics.waitAsync(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 0).value,
    'used assert.rejects': ({ require }) =>
      require('assert')
        .rejects(Promise.reject(new Error()))
        .then(() => true),
    'used assert.doesNotReject': ({ require }) =>
      require('assert/strict')
        .doesNotReject(Promise.resolve())
        .then(() => true),
    'used events.on': ({ require }) => typeof require('events').on(new EventTarget(), 'x'),
    'used events.addAbortListener': ({ require }) =>
      typeof require('events').addAbortListener(new AbortController().signal, () => undefined),
    'used stream.PassThrough': ({ require }) => new (require('stream').PassThrough)().readable,
    'used module.isBuiltin': ({ require }) => require('module').isBuiltin('fs'),
    'used require.resolve': ({ require }) => (require as NodeJS.Require).resolve('fs'),
    'used ws.createWebSocketStream': ({ require }) => {
      const socket = Object.assign(new (require('events'))(), { terminate: () => undefined });
      return require('ws').createWebSocketStream(socket as never).readable;
    },
    'read a body as a Blob': async () => (await new Response('a').blob()).size,
    'read a body as FormData': async () =>
      // oxlint-disable-next-line typescript/no-deprecated -- A node may still call it.
      (await new Response(new URLSearchParams('a=b')).formData()).get('a'),
    'used fs.promises.statfs': async ({ require }) =>
      typeof (await require('fs/promises').statfs('/')),
    'used fs.constants.O_CREAT': ({ require }) => require('fs').constants.O_CREAT | 1,
    'used fs.Stats.mtimeMs': async ({ env }) =>
      Number(Reflect.get(await env.fs.stat('/'), 'mtimeMs')),
    'used FileHandle.chmod': async ({ env }) => {
      const file = (await env.fs.open('a', 'w')) as FileHandle;
      return file
        .chmod(0o600)
        .then(() => file.close())
        .then(() => true);
    },
    'called read on a file with other arguments': async ({ env }) => {
      const file = (await env.fs.open('a', 'w+')) as FileHandle;
      return file
        .read({ length: 1 })
        .then(() => file.close())
        .then(() => true);
    },
    'opened a file with the flags as': async ({ env }) =>
      (await env.fs.open('a', 'as')).close().then(() => true),
    'renamed a directory': async ({ env }) => {
      await env.fs.mkdir('a');
      return env.fs.rename('a', 'b').then(() => true);
    },
    'used the option recursive of readdir': ({ env }) =>
      Reflect.apply(env.fs.readdir.bind(env.fs), null, ['/', { recursive: true }]) as unknown,
    'used captureRejections': ({ require }) =>
      typeof new (require('events'))({ captureRejections: true }),
    'used the option withFileTypes': ({ env }) =>
      Reflect.apply(env.fs.readdir.bind(env.fs), null, ['/', { withFileTypes: true }]) as unknown,
    'used the option noServer': ({ require }) =>
      new (require('ws').WebSocketServer)({ noServer: true }).clients.size,
    'loaded yaml in a way that a bundler cannot follow': ({ require }) => typeof require('yaml'),
    'connected to null, which is not a node': async () => (await fetch('data:,a')).text(),
  };

  it.each(Object.entries(uses))('%s', async (action, probe) => {
    expect(await runNatively(probe)).not.toBeNull();
    await expect(runSimulated(probe)).rejects.toThrow(`n1 ${action}`);
  });

  const [addOn] = globSync(join(import.meta.dirname, '../../../node_modules/@rolldown/*/*.node'));
  const modules: Record<string, string> = {
    'used the native add-on': `const addOn = require(${JSON.stringify(addOn)}); module.exports = () => addOn.parseSync('a.js', '');`,
    'used querystring.escape': `module.exports = () => require('querystring').escape('set to null in modules');`,
    'could not load its modules': `const { length } = process.env.PATH; module.exports = () => length;`,
    'could not describe its state': `module.exports = () => () => process.env.PATH.length;`,
  };

  it.each(Object.entries(modules))('%s, in a bundled module', async (action, code) => {
    const directory = mkdtempSync(join(tmpdir(), 'dtest-refusal-'));
    onTestFinished(() => rmSync(directory, { recursive: true }));
    const file = join(directory, 'user.node.js');
    writeFileSync(join(directory, 'library.cjs'), code);
    writeFileSync(
      file,
      `import { defineNode } from 'dtest';
      import main from './library.cjs';
      export default defineNode({ name: 'user', modules: { querystring: null }, main, status: () => ({}) });`,
    );
    expect((createRequire(file)('./library.cjs') as () => unknown)()).toBeTruthy();
    const run = simulateProbes(({ sleep }) => sleep(1), {}, file);
    await expect(run).rejects.toThrow(new RegExp(`^n\\d ${action}`));
  });

  it('used an export of dtest other than the definers and DefiniteFailure', async () => {
    const provided = ['defineNode', 'defineWorkload', 'defineChecker', 'defineModel'];
    const call: Probe<string> = ({ require }, name) =>
      (require('dtest') as Record<string, (definition: string) => unknown>)[name]?.('same');
    for (const name of provided) expect(await runSimulated(call, name)).toBe('same');
    for (const name of ['defineSystem', 'http', 'redis'] satisfies (keyof typeof dtest)[]) {
      await expect(runSimulated(call, name)).rejects.toThrow(`n1 used dtest.${name}`);
    }
  });

  it('even if the program catches the error, and names the source line', async () => {
    const run = simulateProbes(({ n2 }) => n2.ask(({ connectQuietly }) => connectQuietly()));
    await expect(run).rejects.toThrow(
      /^n2 used net\.connect, .*, at connectQuietly \(probe\.node\.ts:9:\d+\)/,
    );
  });
});
