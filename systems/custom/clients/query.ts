import { DefiniteFailure } from '../../../core/history/definite-failure.ts';
import type { ClientOptions } from './client-options.ts';

export interface QueryOptions extends Pick<ClientOptions, 'node' | 'transport'> {
  readonly signal: AbortSignal;
}

/** Sends a hook's request in a client's protocol. Resolves with the text of a successful response. */
export type Query = (request: string, options: QueryOptions) => Promise<string>;

/** A malformed request is never sent, and no repetition of `setup` can repair it. */
export class MalformedRequest extends DefiniteFailure {}

/** Splits a request such as `Join {"id": 2}` into its name and its JSON. */
export function splitCall(request: string): readonly [name: string, body: string] {
  const [, name, body = '{}'] = /^([\w-]+)\s*(\{.*)?$/s.exec(request.trim()) ?? [];
  if (name === undefined)
    throw new MalformedRequest(`expected a name and a JSON object, such as 'Join {"id": 2}'`);
  return [name, body];
}
