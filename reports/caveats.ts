import { getFaultAction } from '../core/faults/fault-action.ts';
import type { FaultSpan } from '../core/faults/fault-spans.ts';
import type { Run } from '../core/run/run.ts';
import { shellQuote } from '../core/host/shell-quote.ts';
import type { Verdict } from '../core/verdict/verdict.ts';
import { worldTraits } from '../core/cluster/world-traits.ts';
import { getExplanation } from './explanation/explain.ts';
import { findCounterexample } from '../diagnosis/evidence/witness.ts';

/** Lists the ways in which a violation may come from the test's setup rather than from a bug. */
export function listCaveats(run: Run): string[] {
  const posixDamage =
    run.facts.beyondExt4 === undefined ? undefined : getExplanation(run)?.posixDamage;
  if (posixDamage !== undefined) {
    return [
      `This run follows POSIX's rules: ${posixDamage}. Neither ext4 nor XFS can leave that state. To test only what they do, remove \`fileSystem\` from the system file.`,
    ];
  }
  const counterexample = findCounterexample(run);
  if (counterexample === null || findPart(run, 'crashes') !== undefined) return [];
  const untilNs = counterexample.witness.atNs ?? Infinity;
  const recovery = findPart(run, 'recovery');
  const storesNoData =
    run.facts.storesNoData === true ||
    (recovery?.valid === 'valid' && recovery.details?.restarted === false);
  const faults = counterexample.faults.filter(({ begin }) => begin.timeNs <= untilNs);
  // Replicas keep their state in other roles, so a kill must not lose any.
  const stateless = (run.plan.roles ?? []).flatMap(({ kind, nodes }) =>
    kind === 'replicas' ? nodes : [],
  );
  const mayLoseData = (span: FaultSpan): boolean =>
    getFaultAction(span) === 'stops' && !span.targets.every((node) => stateless.includes(node));
  if (storesNoData && faults.some(mayLoseData)) {
    const why = worldTraits[run.plan.world].hasPods
      ? 'Some pods have no persistent volume'
      : 'The nodes wrote nothing to their data directories';
    return [
      `${why}, and one was killed before the violation. The system may save its data too late. If it keeps its data in memory by design, set \`inMemory: true\` in its file, or run with --nemesis ${run.plan.nodes > 1 ? 'partition' : 'pause'}.`,
    ];
  }
  const lacksBaseline =
    run.plan.systemFile !== undefined && findPart(run, 'baseline') === undefined;
  // No client makes a program report a failure of its own.
  const isLogged = ['log-patterns', 'detectors'].includes(counterexample.part.checker);
  // The control runs of a reproduction have done the job of a baseline.
  if (lacksBaseline && faults.length === 0 && !isReproduced(run) && !isLogged) {
    return [
      'The violation occurred before any fault, and this run had no baseline. A wrong client or a cluster that never formed would look the same: check both with dtest try.',
    ];
  }
  return [];
}

function isReproduced({ results: { causes = [] } }: Run): boolean {
  return causes.some(({ reproduction }) => reproduction !== undefined);
}

function findPart({ results }: Run, name: string): Verdict | undefined {
  return results.verdict.parts?.find(({ checker }) => checker === name);
}

/** Returns the command that finds out which faults a violation needs, or null if there is nothing to find out. */
export function formatShrinkCommand(run: Run): string | null {
  if (!findCounterexample(run)?.witness.faults.length || 'shrunkFrom' in run.facts) return null;
  // Its steps already have only the faults that it needs.
  if (isReproduced(run)) return null;
  return `dtest shrink ${shellQuote(run.path)}${worldTraits[run.plan.world].isDeterministic ? '' : ' --rerun'}`;
}
