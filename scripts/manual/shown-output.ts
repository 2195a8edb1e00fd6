// Compares the output on a page with the output of its command.

/** Removes what differs between runs and terminals: numbers, plurals and line breaks. */
function normalize(text: string): string {
  return text
    .replaceAll(/\d+(?:[.,]\d+)*/g, '#')
    .replaceAll(/s\b/g, '')
    .replaceAll(/\s+/g, ' ')
    .trim();
}

/** Returns the first piece of the shown output that the real output lacks at its place, or null. */
export function findMissingPiece(shown: string, output: string): string | null {
  const real = normalize(output);
  const pieces = shown.split(/[…\n]/).map((piece) => normalize(piece));
  let position = 0;
  for (const piece of pieces) {
    position = real.indexOf(piece, position);
    if (position < 0) return piece;
    position += piece.length;
  }
  return null;
}

const exitCodes = { VALID: 0, INVALID: 1, UNKNOWN: 2 } as const;

/** Returns the exit code of the first verdict in the shown output, if it has one. */
export function findExitCode(shown: string): number | undefined {
  const verdict = /\b(?:VALID|INVALID|UNKNOWN)\b/.exec(shown)?.[0];
  return verdict === undefined ? undefined : exitCodes[verdict as keyof typeof exitCodes];
}
