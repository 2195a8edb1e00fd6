import { expect, it } from 'vitest';
import { defineSystem } from './definition.ts';

it.each<[object, string]>([
  [{ nodes: '3' }, '`nodes` to be a positive integer, got "3"'],
  [{ port: { http: '80' } }, '`port` to be a port number'],
  [{ ready: true }, '`ready` to be a request'],
  [{ logs: 'kv.log' }, '`logs` to be an array of strings'],
  [{ baseline: 'false' }, '`baseline` to be true or false'],
  [{ settings: { ack: [] } }, '`settings` to be an object of allowed values'],
  [{ logViolations: [/lost|/] }, 'do not match every line'],
  [{ roles: { api: { nodes: 1, afterStart: 'POST /unseal' } } }, '`afterStart` of the role api'],
  [{ client: { read: 'GET /kv/{key}' } }, '`read` of `client` to be a function'],
])('refuses %j', (fields, message) => {
  expect(() => defineSystem({ name: 'kv', ...fields })).toThrow(message);
});

it('accepts a client that keeps state beside its functions', () => {
  const client = { calls: 0, read: () => null };
  expect(defineSystem({ name: 'kv', client }).client).toBe(client);
});
