// The plain facts about a wrong result that a person would notice in the history, and no checker looks for.
import type { Operation } from '../../core/history/history.ts';
import { type Access, isRead, listResults, listWrites } from '../../diagnosis/evidence/accesses.ts';
import { isList, readRaw } from '../../diagnosis/evidence/json.ts';
import { createLabel, visitOperations } from '../../diagnosis/evidence/witness.ts';
import { count } from '../format.ts';
import { shorten } from '../../core/visible-text.ts';
import { type Candidate, formatSeconds, weights } from './explanation.ts';
import { describeOperation } from './operation-steps.ts';
import { type Scene, findSymptom, getEndNs } from '../../diagnosis/scene.ts';

/** The write of a value that the wrong result has, if that is its only write and went to another key. */
export function listForeignWriteSteps(scene: Scene): Candidate[] {
  const symptom = findSymptom(scene);
  if (symptom === undefined) return [];
  const found = new Map(
    listResults(symptom)
      .flatMap(({ key, value }) => (isList(value) ? value : [value]).map((each) => ({ key, each })))
      .filter(({ each }) => typeof each === 'string' || typeof each === 'number')
      .map(({ key, each }) => [each, key]),
  );
  if (found.size === 0) return [];
  const writes: (Access & { readonly write: Operation })[] = [];
  visitOperations(scene.history, (write) => {
    if (write.invoke.index > (symptom.complete?.index ?? Infinity)) return;
    for (const access of listWrites(write))
      if (found.has(access.value)) writes.push({ ...access, write });
  });
  const foreign = [...Map.groupBy(writes, ({ value }) => value).values()]
    .flatMap((same) => (same.length === 1 ? same : []))
    .find(({ key, value }) => key !== found.get(value));
  if (foreign === undefined || !writesUniqueValues(scene)) return [];
  const { key, value, write } = foreign;
  const step = describeOperation(write, scene);
  const text = `${step.text}; the wrong result has ${JSON.stringify(value)}, which was written to key ${key} and to no other`;
  return [{ ...step, text, weight: weights.named }];
}

/** The result of a counter, for example, can equal an argument of another key by chance. */
function writesUniqueValues({ neighbors }: Scene): boolean {
  const values = neighbors.flatMap(listWrites).map(({ value }) => JSON.stringify(value));
  return new Set(values).size === values.length;
}

/** A form of response is usual if this many updates of one kind have it, and this share of them. */
const minUsual = { count: 10, share: 0.9 };
const maxForms = 100;

interface Form {
  readonly example: string;
  count: number;
}

/** Names the last update up to the violation that was acknowledged in another way than nearly all others. */
export function describeOddResponse({ history, fromNs, toNs, members, isTimed }: Scene): string[] {
  if (members.length === 0 || !isTimed) return [];
  const formsByOp = new Map<string, Map<string, Form>>();
  const near: { readonly operation: Operation; readonly response: string }[] = [];
  visitOperations(history, (operation) => {
    const { invoke, complete } = operation;
    const response = complete?.phase === 'ok' ? readRaw(complete.raw)?.response : undefined;
    if (response === undefined || isRead(operation)) return;
    const forms = formsByOp.get(invoke.op) ?? new Map<string, Form>();
    formsByOp.set(invoke.op, forms);
    const form = forms.get(toForm(response)) ?? { example: response, count: 0 };
    form.count++;
    if (forms.size < maxForms) forms.set(toForm(response), form);
    if (getEndNs(operation) >= fromNs && invoke.timeNs <= toNs) near.push({ operation, response });
  });
  const usualForms = new Map([...formsByOp].map(([op, forms]) => [op, findUsualForm(forms)]));
  const odd = near.findLast(({ operation, response }) => {
    const usual = usualForms.get(operation.invoke.op);
    return usual !== undefined && toForm(usual.example) !== toForm(response);
  });
  const usual = odd && usualForms.get(odd.operation.invoke.op);
  if (odd === undefined || usual === undefined) return [];
  const { operation, response } = odd;
  return [
    `At ${formatSeconds(operation.invoke.timeNs)}, ${createLabel(operation)} got the response "${shorten(response, 80)}", whereas ${count(usual.count)} others got one like "${shorten(usual.example, 80)}".`,
  ];
}

function findUsualForm(forms: ReadonlyMap<string, Form>): Form | undefined {
  const all = [...forms.values()];
  const total = all.reduce((sum, form) => sum + form.count, 0);
  if (forms.size >= maxForms) return undefined;
  return all.find((form) => form.count >= Math.max(minUsual.count, minUsual.share * total));
}

/** Responses that differ only in numbers and identifiers have one form. */
function toForm(response: string): string {
  return response.replaceAll(/\w*\d[\w.]*/gu, '#');
}
