// The OpenAPI description of the service of notes.
import type { JsonObject } from '../../../core/json.ts';
import type { Subject } from '../case.ts';

function describeBody(examples: Readonly<Record<string, string>>): JsonObject {
  const properties = Object.entries(examples).map(
    ([name, example]) => [name, { type: 'string', minLength: 1, example }] as const,
  );
  const schema = {
    type: 'object',
    required: Object.keys(examples),
    properties: Object.fromEntries(properties),
  };
  return { requestBody: { required: true, content: { 'application/json': { schema } } } };
}

function describeResponse(status: number, headers: JsonObject = {}): JsonObject {
  return { responses: { [status]: { description: 'Success', headers } } };
}

export function describeNoteService({ traits }: Subject): JsonObject {
  const hasTextIds = traits.includes('ids-in-letters') || traits.includes('ids-are-hashes');
  const id = {
    name: 'id',
    in: 'path',
    required: true,
    schema: { type: hasTextIds ? 'string' : 'integer' },
  };
  const cursor = { name: 'cursor', in: 'query', schema: { type: 'string' } };
  const headers = traits.includes('label-in-header')
    ? { 'X-Label': { schema: { type: 'string' } } }
    : {};
  return {
    openapi: '3.1.0',
    info: { title: 'Notes', version: '1' },
    paths: {
      '/notes': {
        get: { parameters: traits.includes('pages') ? [cursor] : [], ...describeResponse(200) },
        post: { ...describeBody({ title: 'Groceries', label: 'home' }), ...describeResponse(201) },
      },
      '/notes/{id}': {
        parameters: [id],
        ...(!traits.includes('list-only') && { get: describeResponse(200, headers) }),
        put: { ...describeBody({ title: 'Errands' }), ...describeResponse(200) },
        delete: describeResponse(204),
      },
      '/notes/{id}/likes': { parameters: [id], post: describeResponse(200) },
      '/settings': {
        get: describeResponse(200),
        put: { ...describeBody({ theme: 'dark' }), ...describeResponse(200) },
      },
    },
  };
}
