import type { Entry } from './entry.ts';

/** The filters of the list. An empty string matches everything. */
export interface Filter {
  readonly kind: string;
  readonly system: string;
  readonly workload: string;
  readonly verdict: string;
  /** Inclusive dates, such as `2026-01-31`. */
  readonly from: string;
  readonly to: string;
  /** 1-based. */
  readonly page: number;
}

const pageSize = 50;

export interface Page {
  readonly shown: readonly Entry[];
  readonly found: number;
  readonly page: number;
  readonly pages: number;
}

/** Parses a query string. Invalid values are ignored. */
export function parseFilter(query: Readonly<Record<string, string | undefined>>): Filter {
  const text = (name: string): string => (query[name] ?? '').trim();
  const date = (name: string): string =>
    /^\d{4}-\d{2}-\d{2}$/u.test(text(name)) ? text(name) : '';
  const page = Number(query.page ?? 1);
  return {
    kind: text('kind'),
    system: text('system'),
    workload: text('workload'),
    verdict: text('verdict'),
    from: date('from'),
    to: date('to'),
    page: Number.isInteger(page) && page > 0 ? page : 1,
  };
}

export function filterEntries(entries: readonly Entry[], filter: Filter): readonly Entry[] {
  const { kind, system, workload, verdict, from, to } = filter;
  const same = (wanted: string, is: string): boolean => wanted === '' || wanted === is;
  const has = (wanted: string, all: readonly string[]): boolean =>
    wanted === '' || all.includes(wanted);
  return entries.filter((entry) => {
    const day = entry.startedAt.slice(0, 10);
    return (
      same(kind, entry.kind) &&
      has(system, entry.systems) &&
      has(workload, entry.workloads) &&
      same(verdict, entry.valid ?? entry.state) &&
      (from === '' || day >= from) &&
      (to === '' || day <= to)
    );
  });
}

/** Returns the requested page, or the last one if it is out of range. */
export function paginate(entries: readonly Entry[], wanted: number): Page {
  const pages = Math.max(1, Math.ceil(entries.length / pageSize));
  const page = Math.min(wanted, pages);
  const shown = entries.slice((page - 1) * pageSize, page * pageSize);
  return { shown, found: entries.length, page, pages };
}

/** Lists the distinct values of a field, sorted. */
export function listFilterValues(
  entries: readonly Entry[],
  field: 'systems' | 'workloads',
): readonly string[] {
  return [...new Set(entries.flatMap((entry) => entry[field]))].sort();
}
