import type { Mapping } from '../../histories/mapping/mapping.ts';
import type { CheckerOptions } from '../../checkers/index.ts';
import type { ModelEntry } from '../../checkers/models/model.ts';
import { isTimeout } from '../../checkers/work.ts';
import type { CheckContext } from '../../core/verdict/checker.ts';
import type { Verdict } from '../../core/verdict/verdict.ts';
import type { Cause } from '../../core/verdict/cause.ts';
import { findCauses } from '../../diagnosis/causes.ts';
import type { Explanation } from '../../reports/explanation/explanation.ts';
import { loadModel } from '../../plan/registry/load-model.ts';
import type { Completed } from '../../core/options/option.ts';
import { type AssumedValues, listAssumedValues } from '../../histories/review/assumed-values.ts';
import type { CheckerSelection } from '../../histories/check/choose-checker.ts';
import { type PlainSource, describeSkippedFiles } from '../../histories/check/history-source.ts';
import type { CheckRequest } from '../../histories/check/check-request.ts';
import { type MappingFunctionSource, loadMappingFunction } from './load-mapping.ts';
import { type OpenedHistory, openHistory } from '../../histories/check/opened-history.ts';
import type { checkOptions } from './options.ts';
import { checkAndReview } from '../../histories/review/review-reading.ts';
import {
  explainMissingLinearization,
  listVerdictNotes,
} from '../../histories/review/verdict-notes.ts';
import type { OperationCounts } from '../../histories/check/witness.ts';
import { type RunOutcome, withSavedRunChecker } from './workload-checker.ts';

/** The result of checking one history. */
export interface CheckedFile {
  readonly file: string;
  readonly format: string;
  readonly checkers: readonly string[];
  /** The model's name, or null if no checker uses a model. */
  readonly model: string | null;
  /** Whether the checkers were inferred from the operations. */
  readonly guessed: boolean;
  readonly operations: number;
  /**
   * By operation name, the numbers of successful (`ok`), failed (`fail`) and indeterminate (`info`)
   * operations. Absent if no checker ran.
   */
  readonly counts?: OperationCounts;
  /**
   * For a valid history, the values that the check used without being told, by the name of their
   * flag: `{ total: '100' }`.
   */
  readonly assumed?: AssumedValues;
  readonly tookMs: number;
  readonly verdict: Verdict;
  /** For an invalid history that was checked in memory, the steps that led to the violation. */
  readonly explanation?: Explanation;
  /** For such a history, one cause for each distinct violation, the earliest first. */
  readonly causes?: readonly Cause[];
  readonly notes: readonly string[];
  /** What stopped the check before a checker could report anything. The verdict is then unknown. */
  readonly stoppedBy?: 'timeout' | 'signal' | 'memory';
  /** Present if the history belongs to a saved run. */
  readonly run?: RunOutcome;
}

/** The settings that apply to every history of one `check` call. */
export interface CheckSettings {
  readonly options: Completed<typeof checkOptions>;
  readonly mapping: Mapping;
  readonly mappingFunction?: MappingFunctionSource;
  readonly checkers: readonly string[];
  /** A model's name, a model file, or a model object. */
  readonly model: string | ModelEntry | undefined;
  readonly ofCheckers: CheckerOptions;
  readonly budget: CheckContext;
}

export type CheckCallbacks = Pick<
  CheckRequest,
  'signal' | 'onProgress' | 'onFull' | 'onVerdict' | 'omitsEvidence'
>;

/** A larger file is checked as a stream if the checker supports that. */
const maxUnstreamedBytes = 256 * 1024 * 1024;

/**
 * Opens a history file, checks it in this process with the checker that the settings select, and
 * returns the verdict with its notes.
 */
export async function checkSource(
  source: PlainSource,
  settings: CheckSettings,
  callbacks: CheckCallbacks,
): Promise<CheckedFile> {
  const selection = await resolveCheckerRequest(source, settings);
  const history = await openSourceHistory(source, settings, selection);
  const startMs = performance.now();
  const { chosen, verdict, operations, counts, notes, explanation, basis, isIncomplete } =
    await checkAndReview(history, {
      ...callbacks,
      selection,
      budget: settings.budget,
      stream: isStreamed(source, settings),
    });
  const causes = explanation && basis && findCauses({ history: basis, results: { verdict } });
  const checked: CheckedFile = {
    file: source.name,
    format: history.format,
    checkers: chosen?.names ?? [],
    model: chosen?.model ?? null,
    guessed: chosen?.guessed ?? false,
    operations,
    ...(counts && { counts }),
    ...(chosen &&
      counts &&
      verdict.valid === 'valid' && {
        assumed: listAssumedValues(verdict, chosen, { selection, counts }),
      }),
    tookMs: Math.round(performance.now() - startMs),
    verdict,
    ...(explanation && { explanation }),
    ...(causes && { causes }),
    notes,
    ...(isIncomplete === true ? { stoppedBy: findStopCause(callbacks.signal) } : {}),
  };
  const added = [
    ...describeSkippedFiles(source.name),
    ...listVerdictNotes(checked),
    ...(settings.options.linearization ? explainMissingLinearization(verdict) : []),
  ];
  return { ...checked, notes: [...notes, ...added] };
}

function findStopCause(signal: AbortSignal): NonNullable<CheckedFile['stoppedBy']> {
  if (!signal.aborted) return 'memory';
  return isTimeout(signal) ? 'timeout' : 'signal';
}

/**
 * Returns whether a history should be checked as a stream: the user asked for it, or the file is
 * too large to load.
 */
export function isStreamed({ bytes }: PlainSource, { options }: CheckSettings): boolean {
  return options.stream || bytes > maxUnstreamedBytes;
}

/**
 * Resolves the checkers, model and checker options for a history file. Loads the model, and
 * defaults to the saved run's checker if the file belongs to a run.
 */
export async function resolveCheckerRequest(
  source: PlainSource,
  settings: CheckSettings,
): Promise<CheckerSelection> {
  const { checkers, model, ofCheckers } = settings;
  const loaded = typeof model === 'string' ? await loadModel(model) : model;
  return withSavedRunChecker(
    source,
    { checkers, model: loaded, options: ofCheckers },
    settings.options.system,
  );
}

/**
 * Opens a history file with the reading options of the settings, such as its format, sort order and
 * field mapping.
 */
export async function openSourceHistory(
  source: PlainSource,
  { options, ofCheckers, mapping, mappingFunction }: CheckSettings,
  { model }: Pick<CheckerSelection, 'model'>,
): Promise<OpenedHistory> {
  return openHistory(source, {
    format: options.format,
    keyed: options.keyed,
    sort: options.sort,
    rename: options.rename,
    results: options.results,
    nilReads: options.nilReads,
    firstValues: options.firstValues,
    init: ofCheckers.init,
    mapping,
    mappingFunction: await loadMappingFunction(mappingFunction),
    model,
  });
}

/** Opens a history for a task that does not need its checker. */
export async function openUncheckedHistory(
  source: PlainSource,
  settings: CheckSettings,
): Promise<OpenedHistory> {
  const { model } = settings;
  const loaded = typeof model === 'string' ? await loadModel(model) : model;
  return openSourceHistory(source, settings, { model: loaded });
}
