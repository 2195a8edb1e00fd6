/* Shortens the output of a client, whose result may be anywhere among its banner, log and stack traces. */

const stackFrame = /^\s+at \S|^\s+File ".*", line \d/;
/** Lines that may state a result, the most telling kind first. */
const resultLines = [
  /\b(?:ok|success\w*|succeeded|stored|committed|fail\w*|not|nil|exists)\b|not_?found/i,
  /err|exception|timeout|timed out|refused|leader|value|result|reply|response/i,
];
const gap = '…';

/**
 * Returns whole lines of a string in their order, with at most about `maxLength` characters. It chooses
 * the first line, which has the status, then those that may state a result, then the last ones.
 * `…` stands for what is left out.
 */
export function abbreviate(text: string, maxLength: number): string {
  if (text.length <= maxLength) return text;
  const lines = text
    .split(/\r?\n/)
    .map((line, _, all) => shortenLine(line, all.length > 1 ? maxLength / 2 : maxLength));
  const ranked = lines
    .map((line, at) => ({ line, at, rank: at === 0 ? -1 : rankLine(line) }))
    .toSorted((one, other) => one.rank - other.rank || other.at - one.at);
  const chosen = new Set<number>();
  let length = 0;
  for (const { line, at } of ranked) {
    if (chosen.size > 0 && length + line.length > maxLength) continue;
    chosen.add(at);
    length += line.length + 1;
  }
  return lines
    .flatMap((line, at) => {
      if (chosen.has(at)) return [line];
      return chosen.has(at - 1) ? [gap] : [];
    })
    .join('\n');
}

function rankLine(line: string): number {
  if (stackFrame.test(line) || !/\w/.test(line)) return resultLines.length + 1;
  const rank = resultLines.findIndex((pattern) => pattern.test(line));
  return rank < 0 ? resultLines.length : rank;
}

function shortenLine(line: string, maxLength: number): string {
  if (line.length <= maxLength) return line;
  return `${line.slice(0, maxLength / 2)} ${gap} ${line.slice(-maxLength / 2)}`.toWellFormed();
}
