// Randomness from the seed, and the deterministic parts of `crypto`.
import type { Platform } from '../../platform.ts';
import { refuseOtherMembers } from '../../program/refusals.ts';
import type { Host } from '../host.ts';
import { borrow, borrowMembers } from './borrow.ts';

type Refuse = Platform['refuse'];

function fillRandomly<View extends ArrayBufferView>(view: View, { random }: Host): View {
  const bytes = new Uint8Array(view.buffer, view.byteOffset, view.byteLength);
  for (let at = 0; at < bytes.length; at++) bytes[at] = random() * 256;
  return view;
}

/** Creates the global `crypto`. */
export function createWebCrypto(host: Host, refuse: Refuse): object {
  const digest = (
    algorithm: string | { name: string },
    data: ArrayBuffer | Uint8Array,
  ): Promise<ArrayBuffer> =>
    new Promise((resolve) => {
      const { createHash } = host.getModule('crypto');
      const hash = createHash(typeof algorithm === 'string' ? algorithm : algorithm.name);
      const { buffer } = new Uint8Array(
        hash.update(ArrayBuffer.isView(data) ? data : Buffer.from(data)).digest(),
      );
      host.loop.post(() => resolve(buffer));
    });
  return {
    getRandomValues: (view: ArrayBufferView) => fillRandomly(view, host),
    randomUUID() {
      const bytes = fillRandomly(Buffer.alloc(16), host);
      // The version and the variant (RFC 9562).
      bytes[6] = 0x40 | (bytes.readUInt8(6) & 0x0f);
      bytes[8] = 0x80 | (bytes.readUInt8(8) & 0x3f);
      return bytes.toString('hex').replace(/^(.{8})(.{4})(.{4})(.{4})/u, '$1-$2-$3-$4-');
    },
    subtle: refuseOtherMembers({ digest }, 'crypto.subtle', refuse),
  };
}

const pureFunctions = ['hash', 'timingSafeEqual', 'pbkdf2Sync', 'scryptSync', 'hkdfSync'];

/** Their results are also streams, which would use dtest's own event loop. */
const transformers = ['createHash', 'createHmac', 'createCipheriv', 'createDecipheriv'] as const;
const transformerMethods = [
  'update',
  'digest',
  'final',
  'copy',
  'setAAD',
  'getAuthTag',
  'setAuthTag',
  'setAutoPadding',
];

/** Creates the members of `node:crypto`. */
export function createCryptoModule(host: Host, refuse: Refuse): object {
  const original = host.getModule('crypto');
  const restrict = (transformer: object, name: string): object => {
    const methods = transformerMethods.map((method) => {
      const call = (...args: unknown[]): unknown => {
        const result: unknown = Reflect.apply(
          Reflect.get(transformer, method) as () => unknown,
          transformer,
          args,
        );
        if (method === 'copy') return restrict(result as object, name);
        return result === transformer ? restricted : result;
      };
      return [method, call] as const;
    });
    const restricted = refuseOtherMembers(Object.fromEntries(methods), `crypto.${name}()`, refuse);
    return restricted;
  };
  /** Returns the result, or passes it to the callback that ends the arguments. */
  const withOptionalCallback =
    (compute: (...args: never[]) => unknown) =>
    (...args: unknown[]): unknown => {
      const callback =
        typeof args.at(-1) === 'function'
          ? (args.pop() as (...args: unknown[]) => void)
          : undefined;
      const result = compute(...(args as never[]));
      if (callback === undefined) return result;
      host.loop.post(() => callback(null, result));
      return undefined;
    };
  const fill = (view: ArrayBufferView, offset = 0, size = view.byteLength - offset): unknown => {
    fillRandomly(new Uint8Array(view.buffer, view.byteOffset + offset, size), host);
    return view;
  };
  const creators = transformers.map((name) => {
    const create = borrow(original[name]) as (...args: unknown[]) => object;
    return [name, (...args: unknown[]) => restrict(create(...args), name)] as const;
  });
  return {
    ...borrowMembers(original, pureFunctions),
    ...Object.fromEntries(creators),
    ...(crypto as object),
    webcrypto: crypto,
    randomBytes: withOptionalCallback((size: number) => fill(Buffer.alloc(size))),
    randomFill: withOptionalCallback(fill),
    randomFillSync: fill,
    randomInt: withOptionalCallback((first: number, second?: number) => {
      const [min, max] = second === undefined ? [0, first] : [first, second];
      return min + Math.floor(host.random() * (max - min));
    }),
  };
}
