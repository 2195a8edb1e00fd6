import { BadInput, type SourceLocation } from '../bad-input.ts';

/**
 * In a table with semicolons, `1.500` may mean 1500, as German spreadsheets write it. Reading it as a
 * fraction would order it before `900` in the same column.
 */
export class AmbiguousPoints {
  private readonly firstByColumn = new Map<number, { cell: string; where: SourceLocation }>();
  private readonly columnsWithIntegers = new Set<number>();
  private hasDecimalPoint = false;

  add(cells: readonly string[], where: SourceLocation): void {
    for (const [column, cell] of cells.entries()) {
      if (/^-?[1-9]\d{0,2}$/.test(cell)) this.columnsWithIntegers.add(column);
      else if (/^-?[1-9]\d{0,2}\.\d{3}$/.test(cell)) {
        if (!this.firstByColumn.has(column)) this.firstByColumn.set(column, { cell, where });
      } else if (/^-?\d+\.\d+$/.test(cell)) this.hasDecimalPoint = true;
    }
  }

  /** Throws `BadInput` if the meaning of a point matters and no other cell shows it. */
  finish(): void {
    if (this.hasDecimalPoint) return;
    for (const [column, { cell, where }] of this.firstByColumn) {
      if (!this.columnsWithIntegers.has(column)) continue;
      const expected =
        'a number whose point cannot be a thousands separator (save the table without such separators, or with commas between cells)';
      throw new BadInput(where, expected, cell);
    }
  }
}
