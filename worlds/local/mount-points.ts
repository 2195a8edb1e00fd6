import { readFileSync } from 'node:fs';
import { procPath } from '../../core/host/platform.ts';

/** Lists the paths at which something is mounted, each once. Only Linux has that list. */
export function listMountPoints(): readonly string[] {
  const lines = readFileSync(procPath('self/mounts'), 'utf8').trim().split('\n');
  return [...new Set(lines.map((line) => decodeOctalEscapes(line.split(' ')[1] ?? '')))];
}

function decodeOctalEscapes(path: string): string {
  return path.replaceAll(/\\(\d{3})/g, (_, octal: string) =>
    String.fromCharCode(Number.parseInt(octal, 8)),
  );
}
