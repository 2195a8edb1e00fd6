import { expect, it } from 'vitest';
import { findSystem } from './find-system.ts';

function define(name: string) {
  return { name, summary: 'A custom system.', client: { read: () => null } };
}

it.each(['cassandra', 'consul', 'mongodb', 'valkey-cluster'])(
  'a custom system can keep the name %s, which was bundled later',
  async (name) => {
    expect(await findSystem(define(name))).toMatchObject({ summary: 'A custom system.' });
  },
);

it('a custom system cannot have the name of another bundled system', async () => {
  await expect(findSystem(define('etcd'))).rejects.toThrow('got "etcd"');
});
