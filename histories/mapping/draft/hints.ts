import type { Json } from '../../../core/json.ts';
import { conventionalNames, nestedOutputNames, outcomes } from '../conventions.ts';
import { type Layout, translateValue } from '../layout.ts';
import type { Role } from '../mapping.ts';
import { type Column, findBest } from './columns.ts';

/** What the ordinary inference and the user's flags say about the fields. */
export class Hints {
  readonly layout: Layout | undefined;

  private readonly renames: ReadonlyMap<Json, string>;

  constructor(layout: Layout | undefined, renames: Readonly<Record<string, string>>) {
    this.layout = layout;
    this.renames = new Map(Object.entries(renames));
  }

  /** 0 if nothing suggests that the column has the role, and higher for a stronger suggestion. */
  rate({ path, name }: Column, role: Role): number {
    const field = this.layout?.fields[role].find((each) => each.path === path);
    if (field !== undefined) return field.source === 'given' ? 3 : 2;
    return (conventionalNames[role] as readonly string[]).includes(name) ? 1 : 0;
  }

  suggests(column: Column, role: Role): boolean {
    return this.rate(column, role) > 0;
  }

  isOutput(column: Column): boolean {
    return this.suggests(column, 'output') || nestedOutputNames.includes(column.name);
  }

  /** Whether the column is a response or a part of one, so that it is unlikely to be an input. */
  isInResponse(column: Column): boolean {
    if (column.isInCall) return false;
    const isResult = this.suggests(column, 'output') && !this.suggests(column, 'input');
    return isResult || (column.parent !== undefined && this.isInResponse(column.parent));
  }

  find(columns: readonly Column[], role: Role): Column | undefined {
    return findBest(columns, (column) => this.rate(column, role), 0);
  }

  /** Applies the user's `--map-value`. */
  translate({ path }: Column, value: Json | undefined): Json | undefined {
    return translateValue({ values: this.layout?.mapping.values?.[path] }, value);
  }

  translateOutcome(column: Column, value: Json): string | undefined {
    return outcomes.find((outcome) => outcome === this.translate(column, value));
  }

  /** Applies the user's `--rename`. */
  rename(op: Json): string | undefined {
    return this.renames.get(op);
  }

  isIgnored({ path }: Column): boolean {
    return this.layout?.mapping.ignore?.includes(path) ?? false;
  }
}
