import { readFile } from 'node:fs/promises';
import { type FormatConfig, format } from 'oxfmt';

/** Formats a generated file as `npm run format` would. Its name gives the language. */
export async function formatPage(text: string, name = 'page.md'): Promise<string> {
  const config = await readFile(new URL('../../.oxfmtrc.json', import.meta.url), 'utf8');
  const { code, errors } = await format(name, text, JSON.parse(config) as FormatConfig);
  if (errors[0] !== undefined) throw new Error(`expected a valid ${name}: ${errors[0].message}`);
  return code;
}
