// Creates the files that a page expects its reader to have.
// cspell:ignore keyout newkey
import { cpSync, mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { stringify } from 'yaml';
import { root } from './blocks.ts';

const givens: Readonly<Record<string, (directory: string) => unknown>> = {
  'a Compose file': (directory) => {
    const service = { image: 'kv:example', expose: [8080] };
    const api = { ...service, deploy: { replicas: 2 } };
    const services = { kv1: service, kv2: service, kv3: service, proxy: service, api, db: service };
    writeFileSync(join(directory, 'compose.yaml'), stringify({ services }));
  },
  'kv.proto': (directory) => {
    cpSync(join(root, 'systems/custom/testing/kv.proto'), join(directory, 'kv.proto'));
    mkdirSync(join(directory, 'node_modules'), { recursive: true });
    symlinkSync(join(root, 'node_modules/@grpc'), join(directory, 'node_modules/@grpc'));
  },
  'server.rs': (directory) =>
    cpSync(join(root, 'examples/rust-store/server.rs'), join(directory, 'server.rs')),
  'a larger API': (directory) => {
    const operation = { responses: { 200: { description: 'Done' } } };
    const parameters = [{ name: 'id', in: 'path', required: true, schema: { type: 'string' } }];
    const paths = {
      '/search': { post: operation },
      '/admin/reset': { post: operation },
      '/jobs/{id}': { parameters, get: operation, put: operation },
    };
    writeFileSync(join(directory, 'openapi.json'), JSON.stringify({ openapi: '3.0.0', paths }));
    writeFileSync(join(directory, 'api.http'), 'PUT /jobs/1 {"worker": "a"}');
  },
  certificates: async (directory) => {
    const cwd = join(directory, 'certs');
    mkdirSync(cwd);
    const options = '-x509 -newkey ed25519 -nodes -subj /CN=kv.test -keyout client-key.pem';
    await execa('openssl', ['req', ...options.split(' '), '-out', 'client.pem'], { cwd });
    cpSync(join(cwd, 'client.pem'), join(cwd, 'ca.pem'));
  },
  'the base commit': (directory) =>
    cpSync(directory, join(directory, '../base'), { recursive: true }),
};

export async function provideGiven(name: string, directory: string): Promise<void> {
  const provide = givens[name];
  if (provide === undefined)
    throw new Error(`expected one of ${Object.keys(givens).join(', ')}, got ${name}`);
  await provide(directory);
}
