import { type OpaqueConnections, clientCaller } from '../../core/system/statement.ts';
import { listWrites } from './login-page.ts';
import type { CaseRun } from './run-case.ts';
import { isOwnRequest } from './scheduled-request.ts';
import type { Testbed } from './testbed.ts';
import type { Site } from './trace.ts';

/** What the run without faults showed, apart from its preparation and its final checks. */
export interface BaselineFacts {
  /** For each request, why the application did not serve it, or null. */
  readonly outcomes: readonly (string | null)[];
  /** The last request that asked for a change. */
  readonly writeRequest: string | undefined;
  readonly hasWritten: boolean;
  readonly statements: number;
  readonly isTruncated: boolean;
  /** Describes each undecoded connection to a database, or to a role that may be one. */
  readonly opaqueStores: readonly string[];
  readonly databases: readonly { readonly name: string; readonly isUsed: boolean }[];
  readonly warnings: readonly string[];
}

export function describeBaseline(run: CaseRun | undefined, testbed: Testbed): BaselineFacts {
  const { sites = [], outcomes = [], isTruncated = false } = run ?? {};
  const sent = sites.filter(({ moment }) => moment === 'before');
  const requests = sent.filter(({ statement }) => isOwnRequest(statement));
  const hasWritten = listWrites({ sites }).length > 0;
  const write = requests.findLast(({ statement }) => statement.access.writes.length > 0);
  const describe = ({ step }: Site): string => `${step.text}: ${step.reply ?? 'no response'}`;
  // A redirect leads either to the result of a form, or to a login page.
  const isServed = ({ step }: Site): boolean =>
    Number.parseInt(step.reply ?? '') < (hasWritten ? 400 : 300);
  const roles = new Set(
    sent.flatMap(({ statement }) => [statement.caller, statement.callee].map(testbed.getRole)),
  );
  const opaque = testbed.proxies.listOpaqueConnections();
  const mayBeStore = ({ protocol, caller, callee }: OpaqueConnections): boolean =>
    protocol !== 'http' || (caller !== clientCaller && !roles.has(testbed.getRole(callee)));
  const explain = ({ caller, callee, reason }: OpaqueConnections): string =>
    `dtest cannot see the statements from ${testbed.getName(caller)} to ${testbed.getName(callee)}: ${reason}`;
  // Of two requests that compete, one is often refused.
  const served = new Set(requests.filter(isServed).map(({ label }) => label));
  const refusals = requests.map((each) => (served.has(each.label) ? null : describe(each)));
  const databases = testbed.roles
    .filter(({ database }) => database !== undefined)
    .map(({ name }) => ({ name, isUsed: roles.has(name) }));
  return {
    outcomes: requests.length === 0 ? outcomes : refusals,
    writeRequest: write && describe(write),
    hasWritten,
    statements: sent.length,
    isTruncated,
    opaqueStores: opaque.filter(mayBeStore).map(explain),
    databases,
    warnings: [
      ...opaque.map(explain),
      ...databases.flatMap(({ name, isUsed }) => (isUsed ? [] : `no statement reached ${name}`)),
      ...new Set(refusals.flatMap((each) => (each ? `refused even without faults: ${each}` : []))),
    ],
  };
}
