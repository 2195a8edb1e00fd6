import { basename, dirname } from 'node:path';
import { isHistoryDirectory } from '../../../histories/check/history-source.ts';
import { detectKind, isFile, resultKinds } from '../../../results/kinds.ts';

/**
 * Whether an argument names a standalone history, rather than a saved run. A shrunk history counts as
 * standalone, and so does a directory of another tool.
 */
export function isHistoryFile(argument: string): boolean {
  if (!isFile(argument)) return detectKind(argument) === undefined && isHistoryDirectory(argument);
  const kind = detectKind(dirname(argument));
  if (kind === undefined) return true;
  if (kind !== 'run' && kind !== 'bench') return basename(argument) !== resultKinds[kind].marker;
  return /(?:\.edn|\.log|shrunk\.jsonl)(?:\.gz)?$/u.test(basename(argument));
}
