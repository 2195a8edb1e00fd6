/**
 * Wraps text at spaces into lines of at most `width` characters. A longer word gets a line to
 * itself.
 */
export function wrapText(text: string, width: number): readonly string[] {
  const lines: string[] = [];
  let line = '';
  for (const word of text.split(' ')) {
    if (line !== '' && line.length + 1 + word.length > width) {
      lines.push(line);
      line = word;
    } else line = line === '' ? word : `${line} ${word}`;
  }
  return [...lines, line];
}

/** Wraps text with a hanging indent. The caller has already filled the margin of the first line. */
export function wrapIndented(text: string, margin: number, width: number): string {
  return wrapText(text, width - margin).join(`\n${' '.repeat(margin)}`);
}

/** The columns that a label takes in the result of a run or a campaign, and the length of its lines. */
export const labelWidth = 11;
export const lineWidth = 100;
/** The length of a headline, and of the lines of a brief summary. */
export const screenWidth = 120;

/** Formats text beside its label. */
export function formatRow([label, text]: readonly [string, string]): string {
  return `${label.padEnd(labelWidth)}${wrapIndented(text, labelWidth, lineWidth)}`;
}
