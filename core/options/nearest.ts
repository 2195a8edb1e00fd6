/** Returns the name with the smallest edit distance, if that is at most 2. */
export function findNearest(name: string, names: readonly string[]): string | undefined {
  const ranked = names
    .map((candidate) => ({ candidate, distance: editDistance(name, candidate) }))
    .sort((a, b) => a.distance - b.distance);
  const best = ranked[0];
  return best !== undefined && best.distance <= 2 ? best.candidate : undefined;
}

/** Levenshtein's distance, one row at a time. */
function editDistance(a: string, b: string): number {
  let row = Array.from({ length: b.length + 1 }, (_, at) => at);
  for (let i = 1; i <= a.length; i++) {
    const next = [i];
    for (let j = 1; j <= b.length; j++) {
      const change = (row[j - 1] ?? 0) + (a[i - 1] === b[j - 1] ? 0 : 1);
      next.push(Math.min(change, (row[j] ?? 0) + 1, (next[j - 1] ?? 0) + 1));
    }
    row = next;
  }
  return row[b.length] ?? 0;
}

/** Throws on the first unknown name, and suggests the nearest known one. */
export function assertKnown(
  names: readonly string[],
  known: readonly string[],
  what: string,
): void {
  for (const name of names) {
    if (known.includes(name)) continue;
    const near = findNearest(name, known);
    const hint = near === undefined ? '' : `; did you mean "${near}"?`;
    throw new Error(`expected ${what} (${known.join(', ')}), got "${name}"${hint}`);
  }
}
