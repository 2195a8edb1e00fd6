/* Generates `setup` for a cluster whose nodes are added by a request to the first one. */
import type { HttpExample } from '../sources/curl.ts';
import { parseEndpoint } from '../sources/settings.ts';
import { type Section, type Template, formatString } from './code.ts';
import { formatEndpoint, formatId, listIds } from './generalize.ts';
import { type Layout, findRole } from './layout.ts';

/** `/cluster/add-peer?id=2` */
const joinPath = /^[^?]*\/(?:join|add[-_]?(?:peer|member|node|voter))\b/i;
/** An address such as `localhost:7002`, a word, or any other character. */
const token = /(?:\w+:\/\/)?[\w.-]*:\d{4,5}\b|[\w-]+|./gs;
/** The gaps in `a  b`. */
const whitespace = /\s+/g;

export function isJoinExample(example: HttpExample | null): boolean {
  return example !== null && joinPath.test(example.target);
}

/** Returns null unless an example adds a node by its address. */
export function generateJoin(examples: readonly HttpExample[], layout: Layout): Section | null {
  const example = examples.find(isJoinExample);
  if (example === undefined) return null;
  const { method, target, body = '', from } = example;
  const ids = listIds(layout.ids);
  const request = `${method} ${target} ${body.replaceAll(whitespace, ' ')}`.trim();
  const template = (request.match(token) ?? []).flatMap((text): Template => {
    const endpoint = parseEndpoint(text);
    const role = endpoint === null ? undefined : findRole(layout.roles, endpoint);
    if (endpoint !== null && role !== undefined)
      return formatEndpoint(endpoint, role, layout, 'peer.internal.');
    return ids.includes(text) ? formatId(ids, 'peer.') : [text];
  });
  if (template.every((part) => typeof part === 'string')) return null;
  return {
    lines: [
      {
        code: 'setup: async ([first, ...others], { sleep }) => {',
        origin: `Guessed from ${from}: the others join the first node.`,
      },
      { code: '  for (const peer of others) {' },
      { code: `    const join = ${formatString(template)};` },
      {
        code: '    while (first !== undefined && !first.signal.aborted) {',
        origin: 'It may not lead yet.',
      },
      {
        code: "      const reply = await first.request(join).catch(() => 'no leader');",
      },
      { code: '      if (!/not (?:the )?leader|no leader/i.test(JSON.stringify(reply))) break;' },
      { code: '      await sleep(200);' },
      { code: '    }' },
      { code: '  }' },
      { code: '},' },
    ],
    found: [],
    guessed: [
      `the other nodes join the first one with ${method} ${target.split('?')[0] ?? ''}, as in ${from}`,
    ],
    open: [],
  };
}
