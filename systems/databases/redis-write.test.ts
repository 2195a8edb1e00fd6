import { expect, it } from 'vitest';
import { DefiniteFailure } from '../../core/history/definite-failure.ts';
import type { ClientTarget } from '../custom/operations.ts';
import { type Redis, classifyErrorReply } from './redis-connection.ts';
import { sendWrite } from './redis-write.ts';

it.each([
  ['CLUSTERDOWN The cluster is down', true],
  ["READONLY You can't write against a read only replica.", true],
  ['UNBLOCKED force unblock from blocking operation, instance state changed', false],
  ['ERR script failed: CLUSTERDOWN The cluster is down', false],
])('the reply %s is a definite failure: %s', (text, isDefinite) => {
  expect(classifyErrorReply(text) instanceof DefiniteFailure).toBe(isDefinite);
});

it('a write is indeterminate if the server refuses the WAIT after it', async () => {
  // A real server cannot be made to change its state between the two commands.
  const connection: Redis = {
    ask: (name) =>
      name === 'WAIT' ? Promise.reject(classifyErrorReply('LOADING data')) : Promise.resolve('OK'),
    close: () => undefined,
  };
  const node = { connection, settings: { wait: '1' } } as unknown as ClientTarget<Redis>;
  await expect(sendWrite(node, 'SET', 'key', '1')).rejects.toMatchObject({ name: 'Error' });
});
