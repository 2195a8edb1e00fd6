/** Frees the memory of an array without waiting for a garbage collection. The array becomes empty. */
export function freeArray({ buffer }: Int32Array | Float64Array): void {
  (buffer as ArrayBuffer).transfer(0);
}
