import { SourceMap, type SourceMapPayload } from 'node:module';

/** The name of a node's bundle in stack traces. */
export const bundleName = 'dtest-bundle.js';

const frame = /\n +at [^\n]*/gu;
const position = /dtest-bundle\.js:(\d+):(\d+)/u;

/**
 * Creates a function that makes the stack traces in a string name the user's source lines. It removes the
 * frames of dtest and Node.js, which differ between installations.
 */
export function createStackMapper(map: string): (text: string) => string {
  let parsed: SourceMap | undefined;
  return (text) =>
    text.replaceAll(frame, (whole) => {
      // `inspect` opens the properties of an error at the end of its last frame.
      const rest = whole.endsWith(' {') ? ' {' : '';
      const [found, line, column] = position.exec(whole) ?? [];
      if (found === undefined) return rest;
      parsed ??= new SourceMap(JSON.parse(map) as SourceMapPayload);
      const origin = parsed.findOrigin(Number(line), Number(column));
      if (!('fileName' in origin)) return rest;
      const { fileName, lineNumber, columnNumber } = origin;
      return whole.replace(found, () => `${fileName}:${lineNumber}:${columnNumber}`);
    });
}
