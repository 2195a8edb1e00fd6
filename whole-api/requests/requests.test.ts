import { describe, expect, it } from 'vitest';
import type {
  ApiAnswer,
  ApiOperation,
  ApiRequest,
  Field,
  Shape,
} from '../../core/api/description.ts';
import { rngOf } from '../../core/math/rng.ts';
import { isReference } from '../observations/transcript.ts';
import { RequestSource } from './requests.ts';

it('consecutive runs reach every group of a large API, however small it is', async () => {
  const sizes = { large: 40, medium: 8, tiny: 1 };
  const operations = Object.entries(sizes).flatMap(([group, length]) =>
    Array.from({ length }, (_, at): ApiOperation => {
      const shape = { kind: 'record', fields: [] } as const;
      return { name: `${group} ${at}`, group, path: [], isRead: false, shape };
    }),
  );
  const sent = new Set<string>();
  for (const turn of [1, 2, 3]) {
    const source = new RequestSource(operations, rngOf(turn, 'test'), { isEven: true, turn });
    for (let id = 0; id < 100; id++) {
      await source.write(({ operation }) => {
        sent.add(operation.split(' ')[0]!);
        return Promise.resolve({ id, answer: { status: 200, body: 'OK' } });
      });
    }
  }
  expect([...sent].sort()).toEqual(Object.keys(sizes));
});

it('a value is not blamed for the 404 of a guessed identifier', async () => {
  const field = (name: string, shape: Shape): Field => ({ name, shape, presence: 'required' });
  const record = (...fields: Field[]): Shape => ({ kind: 'record', fields });
  const shape = record(
    field('params', record(field('id', { kind: 'leaf', type: 'integer' }))),
    field('body', record(field('done', { kind: 'leaf', type: 'boolean' }))),
  );
  const operation = { name: 'PUT', group: 'jobs', path: ['jobs', '{}'], isRead: false, shape };
  for (let seed = 1; seed <= 20; seed++) {
    const source = new RequestSource([operation], rngOf(seed, 'test'), { isEven: true });
    const stored: boolean[] = [];
    for (let id = 0; id < 200; id++) {
      await source.write(({ args }) => {
        const { params, body } = args as { params: { id: number }; body: { done: boolean } };
        if (params.id === 3) stored.push(body.done);
        return Promise.resolve({ id, answer: { status: params.id === 3 ? 200 : 404, body: {} } });
      });
    }
    const share = stored.filter(Boolean).length / stored.length;
    expect(Math.min(share, 1 - share), `seed ${seed}`).toBeGreaterThan(0.3);
  }
});

describe('a service with rules that its description lacks', () => {
  const text: Shape = { kind: 'leaf', type: 'string' };
  const field = (name: string, shape: Shape, presence = 'required'): Field =>
    ({ name, shape, presence }) as Field;
  const record = (...fields: Field[]): Shape => ({ kind: 'record', fields });
  const optional = ['title', 'owner', 'note', 'zoneKind', 'serial', 'account', 'catalog', 'color'];
  const create: ApiOperation = {
    name: 'POST /servers/{server}/zones',
    group: 'zones',
    path: ['servers', '{}', 'zones'],
    isRead: false,
    shape: record(
      field(
        'params',
        record({ ...field('server', { kind: 'leaf', type: 'name' }), context: 'servers' }),
      ),
      field('body', record(...optional.map((name) => field(name, text, 'optional')))),
    ),
  };
  const list = {
    ...create,
    name: 'GET /servers',
    path: ['servers'],
    isRead: true,
    shape: record(),
  };

  function serve(args: unknown): ApiAnswer {
    const { params, body } = args as { params: { server: unknown }; body: Record<string, string> };
    if (!isReference(params.server)) return { status: 404, body: 'Not Found' };
    if (body.owner === undefined) return { status: 422, body: { owner: ['Required.'] } };
    if (body.zoneKind === 'Native') return { status: 201, body: null };
    return { status: 422, body: { error: "zone_kind can't be anything but 'Native'" } };
  }

  it('accepts a write once dtest has looked up its parent and followed its refusals', async () => {
    for (let seed = 1; seed <= 20; seed++) {
      let id = 0;
      const lookUp = () =>
        Promise.resolve({ id: id++, answer: { status: 200, body: [{ id: 'main' }] } });
      const source = new RequestSource([create, list], rngOf(seed, 'test'), { lookUp });
      const send = ({ args }: ApiRequest) => Promise.resolve({ id: id++, answer: serve(args) });
      for (let turn = 0; turn < 3; turn++) await source.write(send, create);
      expect(source.listMissed(), `seed ${seed}`).toEqual([]);
    }
  });
});
