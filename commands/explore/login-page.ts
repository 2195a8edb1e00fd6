/*
 * Tells the result of a form from a login page. Both answer with a redirect or a page, and both may
 * write, because a session store also creates a session for an anonymous visitor. So dtest repeats
 * the request without credentials, and counts only the writes that go beyond those of that visitor.
 */
import { tryParseJson } from '../../core/json.ts';
import { generalize } from './conflicts.ts';
import type { SentRequest } from './context.ts';
import { replaceGenerated } from '../../core/secrets/generated.ts';
import { mentionsId } from './positions.ts';
import type { CaseRun } from './run-case.ts';
import type { Scenario, ScenarioResponse } from './scenario.ts';
import { isOwnRequest } from './scheduled-request.ts';
import type { Site } from './trace.ts';

/** A response that a visitor who is not logged in may also get. */
export interface SuspectedLogin {
  /** Such as `POST /cart: 302 to /login`. */
  readonly response: string;
  /** The tables and keys in which that visitor gets a session. */
  readonly stores: readonly string[];
}

/** A shorter value occurs in a statement by chance. */
const minValueLength = 3;

/** Returns the target of a redirect without its host and its IDs. */
export function generalizeLocation(location: string): string {
  return replaceGenerated(removeOrigin(location), () => '*').replaceAll(/[\w-]*\d[\w-]*/g, '*');
}

/** Returns undefined if the responses of a run show that it was served. `probe` runs without faults. */
export async function suspectLogin(
  run: CaseRun,
  probe: (scenario: Scenario) => Promise<CaseRun>,
): Promise<SuspectedLogin | undefined> {
  const own = run.sites.filter(({ statement, reply }) => isOwnRequest(statement) && reply);
  const unsafe = own.filter(({ statement }) => statement.access.writes.length > 0);
  const answered = (unsafe.length > 0 ? unsafe : own).filter(({ reply }) => !reply?.error);
  const last = answered.at(-1);
  if (last === undefined) return undefined;
  const sent = run.sentRequests.findLast(
    ({ text, response }) => text.startsWith(last.statement.access.verb) && response.status < 400,
  );
  const isRedirected = answered.every(({ reply }) => reply?.summary.startsWith('3'));
  if (!isRedirected && !(sent && asksForPassword(sent.response))) return undefined;
  if (storesInput(run)) return undefined;

  const hasCredentials = sent !== undefined && Object.keys(sent.headers).some(mayIdentify);
  const visit = hasCredentials ? await probe(sendAnonymously(sent)) : run;
  const answer = hasCredentials ? visit.sentRequests[0]?.response : undefined;
  // Any other error may come from a check against forged requests, which precedes the login.
  const isComparable = answer !== undefined && (answer.status < 400 || answer.status === 401);
  if (sent && isComparable && describe(answer) !== describe(sent.response)) return undefined;
  // If that check has stopped the visitor, it is the login page that creates a session.
  const path = removeOrigin(sent?.response.headers.location ?? '');
  const visits = [visit];
  if (sent && hasCredentials && path.startsWith('/'))
    visits.push(await probe(sendAnonymously({ ...sent, text: `GET ${path}` })));
  const created = visits
    .flatMap(listWrites)
    .filter(
      ({ statement: { protocol, access } }) =>
        protocol === 'redis' || ['INSERT', 'REPLACE', 'MERGE'].includes(access.verb),
    );
  return {
    response: `${last.step.text}: ${sent ? describe(sent.response) : last.step.reply}`,
    stores: created.flatMap(listStores),
  };
}

/** Whether one of these writes is more than the session of a visitor. */
export function passesLogin(writes: readonly Site[], { stores }: SuspectedLogin): boolean {
  return writes.flatMap(listStores).some((store) => !stores.includes(store));
}

/** Lists the statements with which the application changed something for the scenario. */
export function listWrites({ sites }: Pick<CaseRun, 'sites'>): readonly Site[] {
  return sites.filter(
    ({ statement, step, moment }) =>
      moment === 'before' && !isOwnRequest(statement) && step.hasChanged && !step.isBackground,
  );
}

function removeOrigin(location: string): string {
  return location.replace(/^\w+:\/\/[^/]+/, '');
}

function listStores({ statement }: Site): readonly string[] {
  return generalize(statement).access.writes;
}

function mayIdentify(header: string): boolean {
  return !/^(?:content-type|accept|host)$/i.test(header);
}

function sendAnonymously({ role, text, headers }: SentRequest): Scenario {
  const kept = Object.entries(headers).filter(([name]) => !mayIdentify(name));
  return (context) => context[role]?.request(text, { headers: Object.fromEntries(kept) });
}

function asksForPassword({ body }: ScenarioResponse): boolean {
  return typeof body === 'string' && /\stype=["']?password\b/i.test(body);
}

function describe(response: ScenarioResponse): string {
  const { status, headers } = response;
  if (headers.location !== undefined) return `${status} to ${generalizeLocation(headers.location)}`;
  return asksForPassword(response) ? `${status} with a password field` : `${status}`;
}

/** A session may hold the requested path and a token of the form, but none of the form's data. */
function storesInput(run: CaseRun): boolean {
  const requests = run.sites.map(({ statement }) => statement).filter(isOwnRequest);
  const values = requests
    .flatMap(({ parameters: [body] }) => listValues(body ?? ''))
    .filter((value) => value.length >= minValueLength && /\w/.test(value))
    .filter((value) => replaceGenerated(value, () => '') === value);
  return listWrites(run).some(({ statement: { text, parameters, shape }, label }) => {
    const written = [text, ...parameters].join();
    if (requests.some(({ access: { target } }) => target.length > 1 && written.includes(target)))
      return false;
    const isStored = (value: string): boolean =>
      parameters.includes(value) ||
      [`'${value}'`, `"${value}"`].some((each) => written.includes(each));
    return mentionsId(label) || values.some((value) => isStored(value) && !shape.includes(value));
  });
}

function listValues(body: string): readonly string[] {
  const list = (value: unknown): readonly string[] =>
    value instanceof Object ? Object.values(value).flatMap(list) : [String(value)];
  return list(tryParseJson(body) ?? [...new URLSearchParams(body).values()]);
}
