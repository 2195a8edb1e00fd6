import { appendFileSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

const maxBufferedBytes = 1024 * 1024;

/** Opens an append-only file of records. It survives a kill, but not a power failure. */
export function openJournal({ dataDir, defect }) {
  const path = join(dataDir, 'journal.jsonl');
  // Ends a line that a kill has cut short.
  appendFileSync(path, '\n');
  const records = readFileSync(path, 'utf8').split('\n').flatMap(parseLine);
  let buffer = '';
  return {
    records,
    append(record) {
      buffer += `${JSON.stringify(record)}\n`;
      if (defect === 'buffered-journal' && buffer.length < maxBufferedBytes) return;
      appendFileSync(path, buffer);
      buffer = '';
    },
  };
}

function parseLine(line) {
  try {
    return [JSON.parse(line)];
  } catch {
    return [];
  }
}
