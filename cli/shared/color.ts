/** Returns whether a stream should have colors; see https://no-color.org. */
export function wantsColor(stream: { readonly isTTY?: boolean } = process.stdout): boolean {
  return stream.isTTY === true && (process.env.NO_COLOR ?? '') === '';
}
