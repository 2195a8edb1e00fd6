/** Whether a text matches an entry of a list in a system's `api`, in any case. `*` stands for any text. */
export function matchesPattern(patterns: readonly string[] | undefined, text: string): boolean {
  const toSource = (pattern: string): string =>
    pattern
      .split('*')
      .map((part) => RegExp.escape(part))
      .join('.*');
  return patterns?.some((each) => new RegExp(`^${toSource(each)}$`, 'i').test(text)) === true;
}
