// Finds the listed requests that never did what they are listed for, so that their cases show nothing.
import { inspect } from 'node:util';
import { maskSecrets } from '../../../core/secrets/mask.ts';
import { oneLine } from '../../../reports/markup/one-line.ts';
import { describeBaseline } from '../baseline.ts';
import { passesLogin } from '../login-page.ts';
import type { RequestList } from '../scenario.ts';
import type { Testbed } from '../testbed.ts';
import type { SerialBehavior } from './serial-behavior.ts';
import { formatStatus } from './response.ts';
import type { Outcome } from './specification.ts';

/** Has a sentence for each. A request may need another to go first, as `cancel` needs `order`. */
export function listIneffective(
  { application, serialRuns, suspectedLogins }: SerialBehavior,
  { readOnly = [] }: RequestList,
  testbed: Testbed,
): readonly string[] {
  const { runsAlone, comparedWrites } = application;
  return [...runsAlone].flatMap(([name, run]) => {
    const { writeRequest, opaqueStores } = describeBaseline(run, testbed);
    const own = serialRuns.filter(({ responses }) => responses.at(-1)?.request === name);
    const first = own[0]?.responses.at(-1);
    if (first === undefined) return [];
    if (opaqueStores.length > 0) return opaqueStores.slice(0, 1);
    if (own.every(({ responses }) => responses.at(-1)?.isRefused)) {
      return `${name} was refused in every serial order, with ${formatStatus(first)}: ${oneLine(maskSecrets(inspect(first.body)), 120)}`;
    }
    const writes = [...(comparedWrites.get(name)?.values() ?? [])];
    const login = suspectedLogins.get(name);
    if (login !== undefined && !passesLogin(writes, login)) {
      return `${name} may only have met a login page (${login.response}), since it wrote no more than an anonymous visitor does; log in with a \`session\` or, if that is its success, return { ...response, ok: true }`;
    }
    const hasEffect = writes.length > 0 || own[0]?.changes.length !== 0;
    if (writeRequest === undefined || hasEffect || readOnly.includes(name) || isQuery(own))
      return [];
    return `${name} wrote nothing that is compared in any serial order (${writeRequest}); check \`prepare\` and \`ignore\` or, if it only reads, add readOnly: ['${name}']`;
  });
}

/** A query, unlike an error with status 200, returns more data once another request has stored it. */
function isQuery([alone, ...others]: readonly Outcome[]): boolean {
  const listValues = (value: unknown): readonly string[] =>
    value instanceof Object ? Object.values(value).flatMap(listValues) : [String(value)];
  const usual = listValues(alone?.responses[0]?.body);
  return others.some(({ responses, changes }) => {
    const { body, isRefused } = responses.at(-1) ?? {};
    const values = listValues(body);
    const stored = changes.flatMap(({ after }) => Object.values(after ?? {}));
    const hasNews = values.some((value) => stored.includes(value) && !usual.includes(value));
    return !isRefused && values.length > usual.length && hasNews;
  });
}
