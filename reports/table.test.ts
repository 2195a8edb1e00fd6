import { describe, expect, it } from 'vitest';
import {
  type Column,
  type Table,
  formatMarkdownTable,
  formatTextTable,
  renderHtmlTable,
} from './table.ts';
import { hostileValues } from './testing/hostile.ts';

const table: Table<number> = {
  rows: [1, 20],
  columns: [
    { title: 'name', kind: 'header', cell: (row) => `n${row}` },
    { title: 'unused', shown: 'if used', cell: () => '–' },
    { title: 'detail', shown: 'in HTML', cell: () => 'more' },
    { title: 'errors', kind: 'number', cell: (row) => ({ text: `${row}`, tone: 'bad' }) },
  ],
};

describe('a table', () => {
  it('is aligned in the terminal, with or without colors', () => {
    expect(formatTextTable(table)).toBe('name  errors\nn1         1\nn20       20');
    expect(formatTextTable(table, { color: true })).toContain('n20       \u{1b}[1;31m20\u{1b}[0m');
  });

  it('has its detail columns only in HTML, and its unused columns nowhere', () => {
    expect(formatMarkdownTable(table)).toBe(
      '| name | errors |\n| --- | --- |\n| n1 | **1** |\n| n20 | **20** |',
    );
    expect(renderHtmlTable(table).markup).toContain('n1</th><td>more</td><td class="number">');
  });

  it('shows groups as headings, or as a column in Markdown', () => {
    const grouped = {
      ...table,
      group: { title: 'size', cell: (row: number) => (row > 9 ? 'large' : 'small') },
    };
    expect(formatTextTable(grouped)).toBe(
      'name  errors\n── small\nn1         1\n── large\nn20       20',
    );
    expect(formatMarkdownTable(grouped)).toContain('| large | n20 |');
    expect(renderHtmlTable(grouped).markup).toMatch(/small<\/th>.*n1<.*large<\/th>.*n20</su);
  });

  it.each(hostileValues)('keeps %j out of its structure', (value) => {
    const getStructure = (text: string) => {
      const column: Column<number> = { title: 'value', cell: () => ({ text, tone: 'bad' }) };
      const one = { rows: [0], columns: [column], group: column };
      return [
        formatTextTable(one).match(/\p{Cc}/gu),
        formatMarkdownTable(one).match(/[|<[\n]/gu),
        renderHtmlTable(one).markup.match(/[<>"]/gu),
      ];
    };
    expect(getStructure(value)).toEqual(getStructure('plain'));
  });
});
