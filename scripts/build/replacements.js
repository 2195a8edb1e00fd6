// A replacement that matches nothing means that a dependency or the compiler has changed, and that the
// package would silently lack the fix.
const unmatched = new Set();

/**
 * Registers a function whose first argument is a text, and which returns the new text. It must change
 * at least one text before `verifyReplacements` is called.
 */
export function defineReplacement(name, replace) {
  unmatched.add(name);
  return (text, ...rest) => {
    const result = replace(text, ...rest);
    if (result !== text) unmatched.delete(name);
    return result;
  };
}

export function verifyReplacements() {
  if (unmatched.size === 0) return;
  throw new Error(
    `expected every replacement of the build to match, got no match for: ${[...unmatched].join(', ')}; ` +
      'update or remove it in scripts/build/',
  );
}
