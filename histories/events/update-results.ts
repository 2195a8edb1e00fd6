import { hasVersion } from '../../checkers/models/versioned-register.ts';
import { addExact, isExactNumber } from '../../core/exact-json.ts';
import { isLabeledResult } from '../../checkers/models/kv.ts';
import { parseSum } from '../../checkers/models/value.ts';
import { type HistoryEvent, type OpEvent, isFaultEvent } from '../../core/history/event.ts';
import type { Json } from '../../core/json.ts';
import { quote } from '../mapping/input-report.ts';
import { type Layout, nameField } from '../mapping/layout.ts';
import { type ResultMeaning, hasInterpretedResult } from '../mapping/result-meanings.ts';
import { type Reply, ResultSample, fitsMeaning, parseExistence } from './infer-results.ts';
import { ProcessMap } from './process-map.ts';
import type { ReadOptions } from './read-options.ts';

export interface ResultOptions extends Pick<
  ReadOptions,
  'onNote' | 'onAmbiguity' | 'onUnrecognized' | 'own' | 'checksVersions'
> {
  /** The meanings that the user has stated. */
  readonly results?: ReadonlyMap<string, ResultMeaning>;
  /** The layout is known once the first event has been read. */
  readonly getLayout?: () => Layout | undefined;
}

/** How the results of one kind of update are read. */
interface Rule {
  readonly meaning: ResultMeaning | undefined;
  readonly isStated: boolean;
  /** A recorder may mark only one of the two answers of a delete. This is the other one. */
  readonly existedByDefault: boolean | undefined;
}

/**
 * Converts what updates return to the form in which the models check it. An update with any other result
 * becomes indeterminate, because the result may be an error, and is reported.
 */
export class UpdateResults {
  private readonly options: ResultOptions;
  private readonly layout: Layout | undefined;
  private readonly beginning: readonly OpEvent[];
  /** A history of only increments and reads is that of a counter. */
  private readonly isCounter: boolean;
  private readonly rules = new Map<string, Rule | null>();
  private readonly inputs = new ProcessMap<Json>();
  private readonly reported = new Set<string>();
  private cachedSample: ResultSample | undefined;

  constructor(beginning: readonly HistoryEvent[], options: ResultOptions) {
    this.options = options;
    this.layout = options.getLayout?.();
    this.beginning = beginning.filter((event) => !isFaultEvent(event));
    this.isCounter =
      options.own?.includes('increment') !== true &&
      this.beginning.every(({ op }) => op === 'increment' || op === 'get' || op === 'read') &&
      this.beginning.some(({ op }) => op === 'increment');
  }

  convert(event: OpEvent): OpEvent {
    const { op, phase, process } = event;
    if (phase === 'invoke') this.inputs.set(process, event.value);
    if (op === 'get' || op === 'read') return this.isCounter ? { ...event, op: 'read' } : event;
    if (phase !== 'ok' && op !== 'increment') return event;
    if (this.options.checksVersions === true && op !== 'delete' && hasVersion(event.value))
      return event;
    let rule = this.rules.get(op);
    if (rule === undefined) this.rules.set(op, (rule = this.createRule(op)));
    if (rule === null) return event;
    const converted = phase === 'ok' ? this.convertSuccess(event, rule) : event;
    return op === 'increment' ? this.convertIncrement(converted, rule) : converted;
  }

  private get sample(): ResultSample {
    return (this.cachedSample ??= new ResultSample(this.beginning));
  }

  private createRule(op: string): Rule | null {
    if (!hasInterpretedResult(op, this.layout)) return null;
    const { results, onNote, onAmbiguity } = this.options;
    const { sample } = this;
    const stated = results?.get(op);
    const isStated = stated === 'ignored' || (stated !== undefined && sample.isCheckable(op));
    const meaning = isStated ? stated : sample.inferMeaning(op);
    if (op === 'increment') onNote?.('guessed that an increment without an amount adds 1');
    if (!isStated) {
      if (meaning !== undefined) onNote?.(`guessed --results ${op}=${meaning}`);
      for (const each of sample.listAmbiguities(op, meaning, this.layout)) onAmbiguity?.(each);
    }
    const answers = new Set(
      sample.select(op).flatMap(({ output }) => parseExistence(output) ?? []),
    );
    return {
      meaning,
      isStated,
      existedByDefault: answers.size === 1 ? answers.has(false) : undefined,
    };
  }

  private convertSuccess(event: OpEvent, rule: Rule): OpEvent {
    const { op, process, value: output } = event;
    const { meaning, isStated, existedByDefault } = rule;
    if (meaning === 'ignored' || (meaning === undefined && output === null)) return event;
    const reply = { op, input: this.inputs.get(process) ?? null, output };
    if (isLabeledResult(reply)) return event;
    if (meaning !== undefined && (meaning === 'input' || fitsMeaning(reply, meaning)))
      return { ...event, value: labelResult(reply, meaning) };
    // The counter's model takes a missing sum for zero.
    const needsResult = this.isCounter && meaning !== undefined;
    if (!needsResult && !this.sample.isInformative(reply)) {
      const isImplied = meaning === 'existed' && existedByDefault !== undefined;
      if (isImplied) return { ...event, value: { existed: existedByDefault } };
      return op === 'increment' ? { ...event, value: null } : event;
    }
    if (isStated && meaning !== undefined && output !== null)
      return { ...event, value: labelResult(reply, meaning) };
    this.report(reply, rule);
    return { ...event, phase: 'info', value: null, error: `returned ${quote(output)}` };
  }

  private convertIncrement(event: OpEvent, { meaning = 'ignored' }: Rule): OpEvent {
    const hasSums = meaning !== 'ignored';
    const counterOp = hasSums ? 'add-and-get' : 'add';
    const op = this.isCounter ? counterOp : event.op;
    if (event.phase === 'ok' && hasSums) return { ...event, op };
    if (event.phase === 'ok' && !this.isCounter) return { ...event, value: null };
    return { ...event, op, value: meaning === 'input' ? 1 : (this.inputs.get(event.process) ?? 1) };
  }

  private report({ op, input, output }: Reply, { meaning }: Rule): void {
    if (this.reported.has(op)) return;
    this.reported.add(op);
    const replies = this.sample.select(op);
    const others = replies.filter((reply) => !this.sample.isInformative(reply));
    const field = this.layout === undefined ? 'value' : nameField(this.layout, 'output');
    this.options.onUnrecognized?.({
      field,
      problem: `${op} ${quote(input)} returned ${quote(output)} in ${quote(field)}, which dtest would not check (--results ${op}=ignored accepts that)`,
      // If most updates have such a result, the lack of one may be the error.
      isContained: meaning !== undefined || 2 * others.length >= replies.length,
    });
  }
}

function labelResult({ op, input, output }: Reply, meaning: ResultMeaning): Json {
  if (meaning === 'existed') return { existed: parseExistence(output) ?? output };
  if (op !== 'increment') return { [meaning]: output };
  const number = parseSum(meaning === 'input' ? input : output);
  if (number === null) return output;
  return meaning === 'previous'
    ? addExact(number, isExactNumber(input) ? input : Number(input ?? 1))
    : number;
}
