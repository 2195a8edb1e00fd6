// Tells a mistake in a client's own code from a failure of the system under test. The mark is part
// of the message, so that it survives wherever an error is quoted.

/** JavaScript throws these for a wrong program or wrong parsing, and never for a lost connection. */
const defectNames = ['TypeError', 'SyntaxError', 'ReferenceError'];
const description = new RegExp(`the client threw (?:${defectNames.join('|')})\\b.*`);
/** A frame in a file, with its name and line. */
const frame = /^\s+at .*\/([^/]+:\d+):\d+\)?$/;
const maxCauses = 4;

/**
 * Describes an error that the client's own code has caused, or returns undefined. Only the innermost
 * cause counts: `fetch` wraps every network error in a `TypeError`, sometimes with an empty `cause`.
 */
export function describeClientError(error: unknown): string | undefined {
  let root = error;
  for (let depth = 0; root instanceof Error && 'cause' in root; depth++) {
    if (depth === maxCauses) return undefined;
    root = root.cause;
  }
  if (!(root instanceof Error) || !defectNames.includes(root.name)) return undefined;
  const place = findOwnLine(root.stack ?? '');
  return `the client threw ${root.name}${place === undefined ? '' : ` at ${place}`}: ${root.message}`;
}

/** Finds the result of `describeClientError` in a text that may quote one. */
export function findClientError(text: string): string | undefined {
  return description.exec(text)?.[0];
}

function findOwnLine(stack: string): string | undefined {
  return stack
    .split('\n')
    .filter((line) => !/[( ]node:|\/node_modules\//.test(line))
    .flatMap((line) => frame.exec(line)?.[1] ?? [])[0];
}
