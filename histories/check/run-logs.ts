import { existsSync, readFileSync, readdirSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import type { NodeLog } from '../../checkers/log-patterns.ts';

/** Yields the node logs next to a run's history (`nodes/<id>/*.log`), if there are any. */
export function* readNodeLogs(historyPath: string): Generator<NodeLog> {
  const directory = join(dirname(historyPath), 'nodes');
  if (!existsSync(directory)) return;
  for (const node of readdirSync(directory).sort()) {
    for (const file of listLogFiles(join(directory, node))) {
      // A log may contain any bytes. The runner saves an excerpt of bounded size.
      yield { node, file: basename(file), lines: readFileSync(file, 'utf8').split('\n') };
    }
  }
}

function listLogFiles(directory: string): string[] {
  return readdirSync(directory, { withFileTypes: true })
    .filter((entry) => entry.isFile() && entry.name.endsWith('.log'))
    .map((entry) => join(directory, entry.name))
    .sort();
}
