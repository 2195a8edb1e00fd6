import { expect, it } from 'vitest';
import { type ApiOperation, type ApiRequest, getParams } from '../../core/api/description.ts';
import type { JsonObject } from '../../core/json.ts';
import { rngOf } from '../../core/math/rng.ts';
import { RequestSource, type Send } from '../requests/requests.ts';
import type { RaceClient } from './client.ts';
import { generateEpisode } from './episode.ts';

it('a write names the object that an answer has identified, with the names of its creation', async () => {
  const requests = [
    { operation: 'begin', args: { params: { key: 'a' } } },
    { operation: 'finish', args: { params: { key: 'b', uploadId: 'c' } } },
  ];
  const write = async (send: Send): Promise<boolean> => {
    for (const request of requests.splice(0)) await send(request);
    return true;
  };
  const source = { write, forgetObjects: () => Promise.resolve(), drawReads: () => [] };
  const scope = { send: () => Promise.resolve({ status: 200, body: { UploadId: 'u1' } }) };
  const episode = await generateEpisode({
    client: { openScope: () => scope, reader: { isOver: () => false } } as unknown as RaceClient,
    source: source as unknown as RequestSource,
    operations: [] as ApiOperation[],
    wanted: [],
    freshSlots: new Set(),
    rng: rngOf(1),
  });
  expect(episode?.steps.map(getParams).at(-1)).toEqual({
    key: { $fresh: 'a' },
    uploadId: { $from: [1, 'body', 'UploadId'] },
  });
});

it('a workflow is sent with the values of its examples, which fit each other', async () => {
  const toOperation = (name: string, example: string): ApiOperation => {
    const body = { kind: 'leaf', type: 'string', examples: [example] } as const;
    const fields = [{ name: 'body', presence: 'required', shape: body }] as const;
    return { name, group: 'file', path: [name], isRead: false, shape: { kind: 'record', fields } };
  };
  const [store, seal] = [toOperation('store', 'content'), toOperation('seal', 'checksum')];
  const operations = [store, seal];
  for (let seed = 1; seed <= 20; seed++) {
    let stored: unknown;
    const send = ({ operation, args }: ApiRequest) => {
      const { body } = args as JsonObject;
      const isRefused = operation === 'seal' && (stored !== 'content' || body !== 'checksum');
      if (operation === 'store') stored = body;
      return Promise.resolve({ status: isRefused ? 400 : 200, body: null });
    };
    const scope = { send };
    const episode = await generateEpisode({
      client: { openScope: () => scope, reader: { isOver: () => false } } as unknown as RaceClient,
      source: new RequestSource(operations, rngOf(seed)),
      operations,
      wanted: [seal],
      freshSlots: new Set(),
      rng: rngOf(seed),
    });
    expect(episode?.steps.map(({ operation }) => operation)).toContain('seal');
  }
});
