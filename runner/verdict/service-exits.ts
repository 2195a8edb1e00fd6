// The exits of the services that are not nodes.
import { summarizeLog } from '../../core/cluster/log-summary.ts';
import { type Service, type ServiceExit, describeServiceExit } from '../../core/cluster/service.ts';
import type { JudgedObservation } from '../../core/verdict/finding.ts';
import { signatures } from '../../core/verdict/signatures.ts';
import { type JudgedVerdict, summarizeFindings } from '../findings/findings.ts';
import { judge } from '../findings/judge.ts';
import type { Circumstances } from '../findings/observation.ts';

export interface ObservedServiceExit extends ServiceExit {
  readonly isOptional: boolean;
  /** Set if it is meant to be restarted after it has completed, as a worker is. */
  readonly isPermanent?: boolean;
  readonly hasRestarted: boolean;
  /** The lines that matter in the service's whole log. */
  readonly log: readonly string[];
}

/** Lists the exits so far, in the order of time. */
export async function listServiceExits(
  services: readonly Service[],
  nowNs: () => number,
): Promise<ObservedServiceExit[]> {
  const exits: ObservedServiceExit[] = [];
  for (const service of services) {
    const ends = await service.listExits();
    const listedNs = nowNs();
    const log = ends.length === 0 ? [] : summarizeLog(await service.logs()).split('\n');
    for (const { agoMs, code, hasRestarted } of ends) {
      const atNs = Math.round(listedNs - agoMs * 1e6);
      exits.push({
        service: service.name,
        code,
        atNs,
        isOptional: service.isOptional,
        isPermanent: service.isPermanent,
        hasRestarted,
        log,
      });
    }
  }
  return exits.sort((one, other) => one.atNs - other.atNs);
}

/** Whether a service completed its work only during the test, and so may have changed the data under it. */
export function isLateJob({ code, atNs, isPermanent }: ObservedServiceExit): boolean {
  return code === 0 && atNs > 0 && isPermanent !== true;
}

/** Returns null if every exit is expected: that of a job, of a worker that starts again, or of a service that outwaits another. */
export function checkServiceExits(
  exits: readonly ObservedServiceExit[] = [],
  circumstances?: Circumstances,
): JudgedVerdict | null {
  const findings = exits
    .filter((exit) => (exit.code === 0 ? isLateJob(exit) : exit.atNs > 0 || !exit.hasRestarted))
    .map((exit): JudgedObservation => {
      const { service, code, atNs, isOptional, log } = exit;
      const when = atNs > 0 ? `at ${(atNs / 1e9).toFixed(3)} s` : 'before the test began';
      return {
        kind: 'crash',
        signature: signatures.serviceExit(service, String(code)),
        summary: `${describeServiceExit(exit)} ${when}`,
        atNs,
        log,
        ...judge({ kind: 'service-exit', code, atNs, isOptional }, circumstances),
      };
    });
  return summarizeFindings('services', findings);
}
