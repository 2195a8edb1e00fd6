// `Request` and `Response`, with bodies that are held in memory.
import type { Platform } from '../../platform.ts';
import { createRefused } from '../../program/refusals.ts';

interface Init {
  readonly body?: unknown;
  readonly headers?: ConstructorParameters<typeof Headers>[0];
  readonly method?: string;
  readonly signal?: AbortSignal | null;
  readonly status?: number;
  readonly statusText?: string;
}

/** Returns the bytes of a body, and its default content type. */
function encodeBody(body: unknown): readonly [Uint8Array | null, string?] {
  if (body === undefined || body === null) return [null];
  if (body instanceof ArrayBuffer) return [new Uint8Array(body.slice(0))];
  if (ArrayBuffer.isView(body))
    return [new Uint8Array(body.buffer, body.byteOffset, body.byteLength).slice()];
  const type = body instanceof URLSearchParams ? 'application/x-www-form-urlencoded' : 'text/plain';
  return [new TextEncoder().encode(body as string), `${type};charset=UTF-8`];
}

export function createHttpMessages(
  refuse: Platform['refuse'],
): Readonly<Record<'Request' | 'Response', unknown>> {
  /** The values of `body`, which can be passed on to another message but are not streams. */
  const contents = new WeakMap<object, Uint8Array>();

  class Message {
    readonly headers: Headers;
    readonly body: object | null = null;
    bodyUsed = false;

    constructor({ body, headers }: Init) {
      const passed = contents.get(body as object);
      const [bytes, type] = encodeBody(passed ?? body);
      this.headers = new Headers(headers);
      if (type !== undefined && !this.headers.has('content-type'))
        this.headers.set('content-type', type);
      if (bytes === null) return;
      this.body = createRefused('a body as a stream', refuse);
      contents.set(this.body, bytes);
    }

    bytes(): Promise<Uint8Array<ArrayBuffer>> {
      if (this.bodyUsed) return Promise.reject(new TypeError('Body has already been read'));
      this.bodyUsed = this.body !== null;
      return Promise.resolve(new Uint8Array(contents.get(this.body as object) ?? []));
    }

    async arrayBuffer(): Promise<ArrayBuffer> {
      return (await this.bytes()).buffer;
    }

    async text(): Promise<string> {
      return new TextDecoder().decode(await this.bytes());
    }

    async json(): Promise<unknown> {
      return JSON.parse(await this.text());
    }

    blob(): never {
      return refuse('read a body as a Blob');
    }

    formData(): never {
      return refuse('read a body as FormData');
    }
  }

  class Request extends Message {
    readonly url: string;
    readonly method: string;
    readonly signal: AbortSignal;

    constructor(input: string | URL | Request, init: Init = {}) {
      const base = input instanceof Request ? input : undefined;
      super({ body: init.body ?? base?.body, headers: init.headers ?? base?.headers });
      this.url = base?.url ?? new URL(input as string).href;
      this.method = (init.method ?? base?.method ?? 'GET').toUpperCase();
      this.signal = init.signal ?? base?.signal ?? new AbortController().signal;
    }

    clone(): Request {
      return new Request(this);
    }
  }

  class Response extends Message {
    readonly status: number;
    readonly statusText: string;
    readonly ok: boolean;
    readonly url: string = '';
    readonly redirected = false;

    constructor(body?: unknown, { headers, status = 200, statusText = '' }: Init = {}) {
      super({ body, headers });
      this.status = status;
      this.statusText = statusText;
      this.ok = status >= 200 && status < 300;
    }

    static json(value: unknown, init: Init = {}): Response {
      const headers = new Headers(init.headers);
      if (!headers.has('content-type')) headers.set('content-type', 'application/json');
      return new Response(JSON.stringify(value), { ...init, headers });
    }

    clone(): Response {
      return Object.assign(new Response(this.body, this), { url: this.url });
    }
  }
  return { Request, Response };
}
