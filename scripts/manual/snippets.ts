// Turns a block of code that is not a whole file into a module.
import type { Block } from './blocks.ts';

/** The fields of a system that say how its nodes start. */
const launchField = /^(?:commands?|go|roles|compose|kubernetes|addresses|image):/m;

export function isSnippet({ language, file }: Block): boolean {
  return file === undefined && (language === 'ts' || language === 'js');
}

/** Adds a system around fields of one, and imports what the code uses of dtest's `exported` names. */
export function completeSnippet({ text }: Block, exported: readonly string[]): string {
  const isFields = /^(?:\w+: |async \w+\()/.test(text);
  const code = isFields ? wrapFields(text) : text;
  if (code.includes("from 'dtest'")) return code;
  const used = exported.filter((name) => new RegExp(`(?<![.\\w])${name}\\(`).test(code));
  return `import { ${used.join(', ')} } from 'dtest';\n${code}`;
}

function wrapFields(fields: string): string {
  return `const others = {
  name: 'example',
  ${launchField.test(fields) ? '' : "command: './server',"}
  leader: 'GET /status -> leader',
  client: http({ read: 'GET /{key}', write: 'PUT /{key} {value}' }),
};
export default defineSystem({
...others,
${fields}});
`;
}
