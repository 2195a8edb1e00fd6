import { UsageError } from '../../core/failure.ts';
import { type FaultKind, faultKinds, resolveFault } from './faults.ts';

/** One way to run a scenario. */
export interface Case {
  readonly faults: readonly PlacedFault[];
  /** Where the requests leave their default order. Absent if dtest lets them run freely. */
  readonly switches?: readonly Switch[];
  /** The labels of statements in an order that has occurred. The run finds the switches that repeat it. */
  readonly observed?: readonly string[];
  /** Whether a request that has responded lets the next one run before its jobs begin. */
  readonly defersJobs?: boolean;
  /** In a pin for a list of requests, the two that race or the one that gets faults. */
  readonly requests?: readonly string[];
}

export interface PlacedFault {
  readonly kind: FaultKind;
  readonly position: string;
}

/** Runs another request where the default order would take a step, such as `1 starts`. */
export interface Switch {
  readonly request: number;
  readonly before: string;
}

export const withoutFaults: Case = { faults: [] };
export const inOrder: Case = { faults: [], switches: [] };

const inOrderPin = 'requests in order';

/** Formats cases that run one after the other. Positions contain neither separator. */
export function formatPin(...cases: readonly Case[]): string {
  const format = ({ faults, switches }: Case): string => {
    if (switches?.length === 0) return inOrderPin;
    return [
      ...(switches ?? []).map(({ request, before }) => `run ${request} before ${before}`),
      ...faults.map(({ kind, position }) => `${kind.name} ${kind.moment} ${position}`),
    ].join(' + ');
  };
  return cases.map(format).join('; ');
}

/** The inverse of `formatPin`. Throws `UsageError` for any other text. */
export function parsePin(pin: string): readonly Case[] {
  return pin.split('; ').map((written): Case => {
    const { rest: text, ...named } = splitRequests(written);
    if (text === inOrderPin) return { ...inOrder, ...named };
    const faults: PlacedFault[] = [];
    const switches: Switch[] = [];
    for (const part of text.split(' + ')) {
      const [, name = '', moment, position] = /^(\S+) (before|after) (\S.*)$/.exec(part) ?? [];
      const [, request, before] = /^run (\d+) before (\S.*)$/.exec(part) ?? [];
      const kind = faultKinds.find(
        (each) => each.name === resolveFault(name) && each.moment === moment,
      );
      if (kind !== undefined && position !== undefined) faults.push({ kind, position });
      else if (before !== undefined) switches.push({ request: Number(request), before });
      else {
        throw new UsageError(
          `expected a pin as a failure prints it, such as "reset after web>db COMMIT", got "${part}"`,
        );
      }
    }
    return switches.length === 0 ? { ...named, faults } : { ...named, faults, switches };
  });
}

/** Returns a text such as `[order, cancel] stock`. */
export function prefixRequests(requests: readonly string[], text: string): string {
  return `[${requests.join(', ')}] ${text}`;
}

export function splitRequests(text: string): Pick<Case, 'requests'> & { readonly rest: string } {
  const [, names, rest = text] = /^\[(.+?)\] (.+)$/.exec(text) ?? [];
  return names === undefined ? { rest } : { requests: names.split(', '), rest };
}
