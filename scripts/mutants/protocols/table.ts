import { table } from '../../../reports/markup/markdown-text.ts';
import type { Mutant } from './draw.ts';
import type { TrialResult } from './trial.ts';

/** What a reader of the code says about a survivor. Only `missed` breaks safety or liveness. */
export const labelNames = ['equivalent', 'performance-only', 'missed'] as const;

export type Label = (typeof labelNames)[number];

export interface TestedMutant {
  readonly mutant: Mutant;
  readonly result: TrialResult;
  readonly label: Label | undefined;
}

const columns = ['invalid', 'crashed', 'hung', ...labelNames, 'unlabeled'] as const;

function classify({ result: { outcome }, label }: TestedMutant): (typeof columns)[number] {
  return outcome === 'survived' ? (label ?? 'unlabeled') : outcome;
}

/**
 * Renders the outcomes by system as a Markdown table. The rate is the share of detected mutants among
 * those that are not known to be harmless, so a survivor without a label counts as missed.
 */
export function renderMutationTable(tested: readonly TestedMutant[]): string {
  const bySystems = Map.groupBy(tested, ({ mutant }) => mutant.systems.join(', '));
  const heading = ['Systems', 'Mutants', ...columns, 'Detected'];
  const rows = [...bySystems, ['all', tested] as const].map(([name, own]) => {
    const kinds = own.map(classify);
    const counts = columns.map((column) => kinds.filter((kind) => kind === column).length);
    const detected = own.filter(({ result }) => result.outcome !== 'survived').length;
    const missed = kinds.filter((kind) => kind === 'missed' || kind === 'unlabeled').length;
    return [name, own.length, ...counts, `${detected} of ${detected + missed}`].map(String);
  });
  return `${table(heading, rows)}\n`;
}
