// The services of a Compose project that are not nodes. Faults never target them, but a run depends on them.
import { type Json, isObject } from '../json.ts';

export interface Service {
  readonly name: string;
  /** Whether the project says that the others can do without it. */
  readonly isOptional: boolean;
  /** Whether its restart policy also restarts it after a success, so that it is no job. */
  readonly isPermanent: boolean;
  /** Returns its exits so far, oldest first. Rejects if dtest may have missed one. */
  listExits(): Promise<readonly ServiceEnd[]>;
  /** Returns the last 1 MiB of its output, with a line for each exit. */
  logs(): Promise<string>;
}

/** An exit as the world sees it, which does not know the run's clock. */
export interface ServiceEnd {
  readonly agoMs: number;
  readonly code: number;
  /** Whether its restart policy has brought it back since. */
  readonly hasRestarted: boolean;
}

/** An exit as a run records it, in its fact `serviceExits`. */
export type ServiceExit = Readonly<{
  service: string;
  code: number;
  /** On the run's clock, and so negative before the test began. */
  atNs: number;
}>;

/** Returns the exits that a saved run has recorded. */
export function getServiceExits(facts: Readonly<Record<string, Json>> = {}): ServiceExit[] {
  return (Array.isArray(facts.serviceExits) ? facts.serviceExits : []).filter(
    (exit: Json): exit is ServiceExit =>
      isObject(exit) &&
      typeof exit.service === 'string' &&
      typeof exit.code === 'number' &&
      typeof exit.atNs === 'number',
  );
}

export function describeServiceExit({ service, code }: ServiceExit): string {
  return `the service ${service} exited with code ${code}`;
}
