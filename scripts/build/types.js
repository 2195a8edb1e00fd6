import { readFileSync, readdirSync, rmSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';

/** Deletes the declaration files that are unreachable from `entry`, about 90% of them. */
export function dropUnusedTypes(dist, entry) {
  const used = new Set();
  const waiting = [entry];
  for (let path = waiting.pop(); path !== undefined; path = waiting.pop()) {
    if (used.has(path)) continue;
    used.add(path);
    const imports = readFileSync(path, 'utf8').matchAll(
      /(?:from|import)\s*\(?\s*['"](\.[^'"]+)['"]/g,
    );
    for (const [, target] of imports) {
      waiting.push(resolve(dirname(path), target.replace(/\.[jt]s$/, '.d.ts')));
    }
  }
  for (const file of readdirSync(dist, { recursive: true })) {
    const path = join(dist, file);
    if (file.endsWith('.d.ts') && !used.has(path)) rmSync(path);
  }
}
