declare module 'hpack.js' {
  import type { Duplex } from 'node:stream';

  interface Options {
    readonly table: { readonly maxSize: number };
  }

  const hpack: {
    readonly compressor: { create(options: Options): Duplex };
    readonly decompressor: { create(options: Options): Duplex & { execute(): void } };
  };
  export default hpack;
}
