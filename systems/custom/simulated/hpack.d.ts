declare module 'hpack.js' {
  import type { Duplex } from 'node:stream';

  interface Options {
    readonly table: { readonly maxSize: number };
  }

  const hpack: {
    readonly decompressor: { create(options: Options): Duplex & { execute(): void } };
  };
  export default hpack;
}
