import { expect, it } from 'vitest';
import { type ApiOperation, getParams } from '../../core/api/description.ts';
import { rngOf } from '../../core/math/rng.ts';
import type { RequestSource, Send } from '../requests/requests.ts';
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
