import { expect, it, vi } from 'vitest';
import { encodeMessage } from './grpc-messages.ts';
import { type MethodDescriptor, findMethod, loadService } from './grpc-service.ts';

it('only the first request of a method searches the types of its proto file', () => {
  const options = { proto: 'kv.proto', service: 'kv.v1.Ranges' };
  const service = loadService(options, `${import.meta.dirname}/../testing`);
  const { requestType } = findMethod(service, 'ListRows') as MethodDescriptor;
  const encode = () =>
    encodeMessage(service, requestType.type, { bounds: [{ range: { start: 'a' } }] });
  encode();
  using stringify = vi.spyOn(JSON, 'stringify');
  const encoded = encode();
  expect(stringify.mock.calls.length).toBe(0);
  expect(encoded).toEqual({ bounds: [{ range: { start: Buffer.from('a') } }] });
});
