/** A text in quotation marks of any style, without white space. An apostrophe within a word opens none. */
const quoted = /(?<![\w\\])(?:"[^\s"]+"|'[^\s']+'|`[^\s`]+`|“[^\s”]+”|‘[^\s’]+’)/gu;

const maxLength = 100;
const maxValues = 8;

/** Lists the values that a sentence quotes, as descriptions and refusals do to say what a field takes. */
export function listQuoted(prose: string): string[] {
  const values = [...prose.matchAll(quoted)].map(([whole]) => whole.slice(1, -1));
  return [...new Set(values)].filter(({ length }) => length <= maxLength).slice(0, maxValues);
}
