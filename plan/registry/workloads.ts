import type { Workload } from '../../core/workload/workload.ts';
import { api } from '../../whole-api/workload.ts';
import { standardWorkloads } from '../../workloads/index.ts';
import { leader } from '../../workloads/leader.ts';

const { [leader.name]: _, ...clientWorkloads } = standardWorkloads;

/** Every bundled workload, by name. A system's default is the first that it supports, and `leader` tests least. */
export const workloads: Readonly<Record<string, Workload>> = { ...clientWorkloads, api, leader };
