import { availableParallelism } from 'node:os';
import { formats } from '../../histories/formats/index.ts';
import type { MappingFunction } from '../../histories/mapping/mapping-function.ts';
import type { Mapping } from '../../histories/mapping/mapping.ts';
import { checkers } from '../../checkers/index.ts';
import type { ModelEntry } from '../../checkers/models/model.ts';
import type { CheckContext } from '../../core/verdict/checker.ts';
import { parseDuration } from '../../plan/options/durations.ts';
import { UsageError } from '../../core/failure.ts';
import { loadModel } from '../../plan/registry/load-model.ts';
import { lookUp } from '../../core/collections/lookup.ts';
import { toFlagName, validateOptions } from '../../plan/options/accept.ts';
import type { Given } from '../../core/options/option.ts';
import type { CheckSettings } from './check-source.ts';
import {
  type CheckerOptionsInput,
  splitCheckerOptions,
} from '../../histories/check/checker-options.ts';
import { loadMapping, loadMappingFunction, pickMappingFunction } from './load-mapping.ts';
import { checkOptions, readingOptions } from './options.ts';

/** The options that say how to read a history file and which checker applies to it. */
export interface HistoryFileOptions
  extends Omit<Given<typeof readingOptions>, 'mapping'>, CheckerOptionsInput {
  /** Describes the fields of the records: a mapping, a function, or the path of a file with either. */
  readonly mapping?: string | Mapping | MappingFunction | undefined;
  /** The checkers to run. Default: inferred from the operations. */
  readonly checker?: string | readonly string[] | undefined;
  /** The model: a name from `dtest list models`, a file, or the result of `defineModel`. */
  readonly model?: string | ModelEntry | undefined;
}

/** Adds the limits of a check, and its optional results. */
export interface HistoryOptions
  extends HistoryFileOptions, Omit<Given<typeof checkOptions>, keyof typeof readingOptions> {
  /** Adds the beginning of a valid history's linearization to its verdict, for drawing. Default: false. */
  readonly previewLinearization?: boolean;
}

/** Validates the options and loads the files that they name. Throws `UsageError` for an invalid one. */
export async function createSettings(call: HistoryOptions): Promise<CheckSettings> {
  const { checker = [], model, mapping, previewLinearization, ...rest } = call;
  const { ofCheckers, given } = splitCheckerOptions(rest);
  const options = validateOptions(checkOptions, given);
  const checkerNames = typeof checker === 'string' ? [checker] : checker;
  for (const name of checkerNames) lookUp('checker', checkers, name);
  if (options.format !== undefined) lookUp('format', formats, options.format);
  // Load the model first, so that its errors are not attributed to a history file.
  if (typeof model === 'string') await loadModel(model);
  const mappingFunction = pickMappingFunction(mapping);
  await loadMappingFunction(mappingFunction);
  const preview = previewLinearization === true ? ({ linearization: 'preview' } as const) : {};
  return {
    options,
    mapping: loadMapping({ ...options, mapping }),
    mappingFunction,
    checkers: checkerNames,
    model,
    ofCheckers,
    budget: { ...preview, ...createBudget(options) },
  };
}

/**
 * Throws `UsageError` if an option for history files was given with a saved run. A run is read and
 * checked as its plan says, so the option would silently have no effect.
 */
export function rejectHistoryFileOptions(options: HistoryFileOptions, run: string): void {
  // A misspelled option has a better message.
  const { checker: _checker, model: _model, mapping: _mapping, ...others } = options;
  validateOptions(readingOptions, splitCheckerOptions(others).given);
  const defaults: Readonly<Record<string, unknown>> = validateOptions(readingOptions, {});
  const [unused] =
    Object.entries(options).find(
      ([name, value]) => value !== undefined && value !== defaults[name],
    ) ?? [];
  if (unused === undefined) return;
  throw new UsageError(
    `expected --${toFlagName(unused)} with a history file only, got it with the run ${run}, which is checked by its workload`,
  );
}

function createBudget(options: CheckSettings['options']): CheckContext {
  const { maxSteps, maxMemory, timeout, threads } = options;
  return {
    threads: threads ?? availableParallelism(),
    ...(options.linearization ? { linearization: 'all' } : {}),
    ...(maxSteps === undefined ? {} : { maxSteps }),
    ...(maxMemory === undefined ? {} : { maxMemoryMb: parseMegabytes(maxMemory) }),
    ...(timeout === undefined ? {} : { timeoutMs: parseDuration(timeout, '--timeout') }),
  };
}

/** Converts a size such as `500MB`, `2GB` or `0.5 GB` to megabytes. */
function parseMegabytes(text: string): number {
  const match = /^(\d+(?:\.\d+)?)\s*(MB|GB)$/i.exec(text.trim());
  const megabytes = Number(match?.[1]) * (match?.[2]?.toUpperCase() === 'GB' ? 1000 : 1);
  if (megabytes > 0) return megabytes;
  throw new UsageError(`expected --max-memory as 500MB or 2GB, got "${text}"`);
}
