// Infers what an update returns from the first events of a history.
import { parseSum } from '../../checkers/models/value.ts';
import type { OpEvent } from '../../core/history/event.ts';
import { type Json, isObject } from '../../core/json.ts';
import { sameData } from '../../core/collections/same-data.ts';
import type { Ambiguity, Answer } from '../mapping/ambiguity.ts';
import {
  isAcknowledgement,
  isRefusal,
  operationsWithInput,
  queries,
} from '../mapping/conventions.ts';
import { type Layout, hasSeparateOutput, isBlank, isCustomLayout } from '../mapping/layout.ts';
import { formatValue } from '../mapping/mapping.ts';
import {
  type ResultMeaning,
  checkableMeanings,
  resultMeanings,
} from '../mapping/result-meanings.ts';

/** A successful operation. */
export interface Reply {
  readonly op: string;
  readonly input: Json;
  readonly output: Json;
}

/** Each of these results is compared with every input. */
const maxExamined = 100;

/** The successful operations at the beginning of a history. */
export class ResultSample {
  private readonly replies: Reply[] = [];
  private readonly events: readonly OpEvent[];
  /** What plain writes return, such as `true` or 0. It says no more after any other update. */
  private readonly acknowledgements: ReadonlySet<Json>;

  constructor(events: readonly OpEvent[]) {
    const inputs = new Map<number, Json>();
    for (const { process, phase, op, value } of events) {
      if (phase === 'invoke') inputs.set(process, value);
      if (phase === 'ok')
        this.replies.push({ op, input: inputs.get(process) ?? null, output: value });
    }
    this.events = events;
    const writes = [...this.select('put'), ...this.select('write')];
    const results = writes
      .filter(({ input, output }) => input !== output)
      .map(({ output }) => output);
    this.acknowledgements = new Set(results.filter(isAcknowledgement));
  }

  select(op: string): readonly Reply[] {
    return this.replies.filter((reply) => reply.op === op);
  }

  /** Whether a result says more than that the update succeeded or was refused. */
  isInformative({ op, input, output }: Reply): boolean {
    if (isBlank(output) || sameData(input, output) || this.acknowledgements.has(output))
      return false;
    // A client that chooses the value itself records it in the completion.
    if (input === null && operationsWithInput.has(op)) return false;
    if (op === 'delete' && parseExistence(output) !== undefined) return true;
    if (isRefusal(output) && op !== 'increment') return false;
    return !isAcknowledgement(output) || (op === 'increment' && (output === 0 || output === false));
  }

  /** No model checks what an append to a list returns. */
  isCheckable(op: string): boolean {
    const isList = (reply: Reply): boolean => queries.has(reply.op) && Array.isArray(reply.output);
    return op !== 'append' || !this.replies.some(isList);
  }

  /** Returns the meaning that at least half of the results fit, if there is one. */
  inferMeaning(op: string): ResultMeaning | undefined {
    const results = this.select(op)
      .filter((reply) => this.isInformative(reply))
      .slice(0, maxExamined);
    if (results.length === 0 || !this.isCheckable(op)) return undefined;
    const written = this.events
      .filter(({ phase, value }) => phase === 'invoke' && !isBlank(value))
      .map((call) => formatValue(call.op === 'cas' ? [call.value].flat().at(-1) : call.value));
    const wasWritten = ({ output }: Reply): boolean =>
      written.some((text) => formatValue(output).endsWith(text));
    return checkableMeanings.get(op)?.find((meaning) => {
      const fitting = results.filter(
        (reply) => fitsMeaning(reply, meaning) && (meaning !== 'previous' || wasWritten(reply)),
      );
      return 2 * fitting.length >= results.length;
    });
  }

  /** Lists the other meanings that an operation's results may have. */
  *listAmbiguities(
    op: string,
    meaning: ResultMeaning | undefined,
    layout: Layout | undefined,
  ): Generator<Ambiguity> {
    const answer = (each: ResultMeaning): Answer => ({
      condition: `if it is ${resultMeanings[each]}`,
      reading: { results: [`${op}=${each}`] },
    });
    const ask = (other: ResultMeaning, threatens: Ambiguity['threatens']): Ambiguity => ({
      question: `is the result of ${op} ${resultMeanings[meaning ?? 'ignored']}, or ${resultMeanings[other]}?`,
      assumed: answer(meaning ?? 'ignored').reading,
      alternatives: [answer(other)],
      threatens,
      kind: other === 'ignored' ? 'dominant' : 'independent',
    });
    if (meaning !== undefined) {
      if (op === 'increment') yield ask('previous', 'invalid');
      else if (meaning !== 'new') yield ask('ignored', 'invalid');
      return;
    }
    const mayReturnValue = op === 'increment' || (op === 'append' && this.isCheckable(op));
    if (layout === undefined || !isCustomLayout(layout) || !mayReturnValue) return;
    const replies = this.select(op).filter(({ input }) => input !== null);
    // If every update is lost, the new value looks like an echo of the input.
    const isEcho = replies.length > 0 && replies.every(({ input, output }) => input === output);
    if (isEcho && layout.dialect === 'custom' && hasSeparateOutput(layout))
      yield ask('new', 'valid');
    if (op !== 'increment' || replies.every(({ input }) => input === 1)) return;
    // Only a read can confirm that the inputs are amounts.
    yield ask('input', this.replies.some((reply) => queries.has(reply.op)) ? 'invalid' : 'either');
  }
}

/** Whether a result has the form that a meaning requires. */
export function fitsMeaning({ op, input, output }: Reply, meaning: ResultMeaning): boolean {
  if (op === 'increment') return parseSum(output) !== null;
  switch (meaning) {
    case 'existed':
      return parseExistence(output) !== undefined;
    case 'new':
      return output !== null && formatValue(output).endsWith(formatValue(input));
    case 'length':
      return typeof output === 'number' && output > 0;
    default:
      return !isRefusal(output);
  }
}

/** A delete reports a flag or the number of deleted keys. */
export function parseExistence(output: Json): boolean | undefined {
  const flag = isObject(output) ? output.existed : output;
  return typeof flag === 'boolean' || flag === 0 || flag === 1 ? Boolean(flag) : undefined;
}
