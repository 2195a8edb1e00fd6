// A recorder may log a whole response, such as `{"owner": "a", "token": 7}`, where the checker
// expects only one of its fields.
import { isFaultEvent } from '../../core/history/event.ts';
import { isObject } from '../../core/json.ts';
import type { OpenedHistory } from '../check/opened-history.ts';
import type { Reading } from '../mapping/ambiguity.ts';
import { nameField } from '../mapping/layout.ts';

/** Each field costs a check of the history. */
const maxFields = 8;
const maxBytes = 20_000_000;

/** Lists the readings that each take one field of the results that are objects. */
export function listResultFields(history: OpenedHistory): Reading[] {
  if (history.bytes > maxBytes) return [];
  let output = 'value';
  let common: ReadonlySet<string> | undefined;
  const events = history.events({
    onLayout: (layout) => void (output = nameField(layout, 'output')),
  });
  for (const event of events) {
    if (isFaultEvent(event) || event.phase !== 'ok' || !isObject(event.value)) continue;
    const names = new Set(Object.keys(event.value));
    common = common?.intersection(names) ?? names;
  }
  return [...(common ?? [])]
    .slice(0, maxFields)
    .map((name) => ({ fields: { output: `${output}.${name}` } }));
}
