import { BadInput } from '../bad-input.ts';
import { createEdnParser } from './edn/parse.ts';
import type { HistoryFormat } from './format.ts';
import type { ReadOptions } from '../events/read-options.ts';
import { splitForms } from './forms.ts';
import { convertRecords } from '../events/history-events.ts';
import { isObject } from '../../core/json.ts';
import type { HistoryRecord } from '../record.ts';

/** Jepsen's `history.edn`, and the key-value logs that Porcupine is tested with. */
export const jepsenEdn: HistoryFormat = {
  name: 'jepsen-edn',
  summary:
    'EDN maps with :process, :type, :f and :value, in one vector or list or one after another',
  details: [
    'Keywords become strings, sets become sorted lists, and events of the process `:nemesis` become faults.',
  ],
  hasRecords: true,
  read: (chunks, options) => convertRecords(ednRecords(chunks, options), options),
};

function* ednRecords(chunks: Iterable<string>, options: ReadOptions): Generator<HistoryRecord> {
  const parse = createEdnParser();
  for (const { text, line } of splitForms(chunks, { ...options, language: 'edn' })) {
    const where = { file: options.file, line };
    const fields = parse(text, where);
    if (!isObject(fields)) throw new BadInput(where, 'a map', text);
    yield { fields, where, text };
  }
}
