/**
 * Encodes non-negative integers below 2^53 as unsigned LEB128: seven bits per byte, lowest first,
 * with the top bit set if more follow.
 */
export function encodeVarints(values: readonly number[]): Uint8Array {
  const bytes: number[] = [];
  for (let rest of values) {
    for (; rest >= 0x80; rest = Math.floor(rest / 0x80)) bytes.push((rest % 0x80) | 0x80);
    bytes.push(rest);
  }
  return Uint8Array.from(bytes);
}
