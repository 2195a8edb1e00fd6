import { readFile } from 'node:fs/promises';
import { type FormatConfig, format } from 'oxfmt';

/** Formats a generated Markdown page as `npm run format` would. */
export async function formatPage(markdown: string): Promise<string> {
  const config = await readFile(new URL('../../.oxfmtrc.json', import.meta.url), 'utf8');
  const { code, errors } = await format('page.md', markdown, JSON.parse(config) as FormatConfig);
  if (errors[0] !== undefined) throw new Error(`expected valid Markdown: ${errors[0].message}`);
  return code;
}
