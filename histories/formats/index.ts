import { csv } from './csv.ts';
import { dbcopJson } from './dbcop-json.ts';
import { dtestJsonl } from './dtest-jsonl.ts';
import type { HistoryFormat } from './format.ts';
import { jepsenJson, jsonl, upperJsonl } from './jepsen-jsonl.ts';
import { jepsenEdn } from './jepsen-maps.ts';
import { jepsenLog, jepsenText } from './jepsen-text.ts';
import { plumeTxt } from './plume-txt.ts';
import { sessionTxt } from './session-txt.ts';
import { textLines } from './text-lines.ts';

/** Every format by name. */
export const formats: Readonly<Record<string, HistoryFormat>> = Object.fromEntries(
  [
    dtestJsonl,
    jsonl,
    upperJsonl,
    jepsenEdn,
    jepsenJson,
    jepsenText,
    jepsenLog,
    sessionTxt,
    plumeTxt,
    dbcopJson,
    csv,
    textLines,
  ].map((each) => [each.name, each]),
);

/** Returns the format with this name. Throws an error that lists the formats if there is none. */
export function getFormat(name: string): HistoryFormat {
  const format = Object.hasOwn(formats, name) ? formats[name] : undefined;
  if (format !== undefined) return format;
  const names = Object.keys(formats).join(', ');
  throw new Error(`expected a format, one of ${names}; got ${JSON.stringify(name)}`);
}
