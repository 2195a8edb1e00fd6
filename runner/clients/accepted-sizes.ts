// Finds out which sizes of values a program stores and returns. A program that was written for numbers
// may crash at a text, so this runs only in a simulated cluster that is thrown away afterwards.
import type { Op } from '../../core/history/event.ts';
import type { Json } from '../../core/json.ts';
import type { SmokeClient } from '../../core/workload/smoke-test.ts';
import type { Workload } from '../../core/workload/workload.ts';
import { getSmokeTest } from '../../workloads/smoke-tests.ts';
import { type OpenSession, openSmokeSession } from '../phases/smoke-test.ts';
import type { ClusterContext } from '../run-context.ts';
import { withLongValues } from './long-values.ts';

/** A short text, and one beyond each common limit: a length of one byte, a page, a buffer of 8 or 16 KiB, and a length of two bytes. */
const textSizes = [16, 300, 5000, 30_000, 140_000];
/** Between the keys of the baseline and those that the search for unused keys reads. */
const firstKey = 2_147_100_000;
/** The cluster may still be electing a leader after the measurements before this one. */
const startDeadlineMs = 30_000;
const stepDeadlineMs = 3000;

/** See `ProgramProfile`. */
export interface SizeProfile {
  /** In ascending order. It is empty if the program takes only numbers. */
  readonly acceptedSizes: readonly number[];
  readonly damagedSize?: number;
  readonly refusedSize?: number;
}

/**
 * Only a refusal removes a size. If the program acknowledges a text and returns another, or ends, the size
 * stays, so that a seed shows the failure. A program that fails at the shortest text takes only numbers.
 */
export async function findAcceptedSizes(context: ClusterContext): Promise<SizeProfile> {
  context.meter.say('trying values of several sizes');
  const accepted: number[] = [];
  let refusedSize: number | undefined;
  for (const size of textSizes) {
    const result = await trySize(context, size);
    if (result === 'wrong' && accepted.length > 0)
      return { acceptedSizes: [...accepted, size], damagedSize: size };
    if (result !== 'accepted') {
      refusedSize = size;
      break;
    }
    accepted.push(size);
  }
  const takesEmpty =
    accepted.length > 0 &&
    hasRegisters(context.test.workload) &&
    (await trySize(context, 0)) === 'accepted';
  return {
    acceptedSizes: takesEmpty ? [0, ...accepted] : accepted,
    ...(refusedSize !== undefined && { refusedSize }),
  };
}

type SizeResult = 'accepted' | 'refused' | 'wrong';

/** A register gets these as numbers, and all greater ones as texts. */
const maxPlainNumber = 2;

async function trySize({ test, cluster }: ClusterContext, size: number): Promise<SizeResult> {
  const { clock, plan, workload, system } = test;
  const minText = hasRegisters(workload) ? maxPlainNumber + 1 : 0;
  let isDamaged = false as boolean;
  await using session = openSmokeSession({
    system: withLongValues(
      test,
      (number) => (number >= minText ? size : undefined),
      () => (isDamaged = true),
    ),
    cluster,
    clock,
    settings: plan.settings,
    timeoutMs: stepDeadlineMs,
    firstKey: firstKey + 2 * size,
  });
  const options = { ...plan, clientOperations: system.driver.operations };
  const result = hasRegisters(workload)
    ? await tryRegister(new SizeTrial(session), workload, size)
    : (await getSmokeTest(workload, options).run(session)) === null
      ? 'accepted'
      : 'refused';
  const running = await Promise.all(cluster.nodes.map((node) => node.isRunning()));
  return isDamaged || running.includes(false) ? 'wrong' : result;
}

function hasRegisters({ values, operations }: Workload): boolean {
  return values === 'registers' && operations.includes('write') && operations.includes('read');
}

async function tryRegister(
  trial: SizeTrial,
  workload: Workload,
  size: number,
): Promise<SizeResult> {
  const has = (op: string): boolean => workload.operations.includes(op);
  const isAccepted =
    (await trial.findReaders()) &&
    (size > 0 || (await trial.distinguishesAbsence(has('cas'), has('delete')))) &&
    (await trial.update({ op: 'write', value: 3 }, 3)) &&
    (!has('cas') || (await trial.update({ op: 'cas', value: [3, 4] }, 4))) &&
    (await trial.update({ op: 'write', value: 1 }, 1));
  if (trial.hasMisread) return 'wrong';
  return isAccepted ? 'accepted' : 'refused';
}

class SizeTrial {
  /** Whether an update was acknowledged, and a reader did not return its value. */
  hasMisread = false;
  readonly #session: OpenSession;
  /** The clients whose nodes return numbers, and so must return texts too. */
  readonly #readers: SmokeClient[] = [];

  constructor(session: OpenSession) {
    this.#session = session;
  }

  async findReaders(): Promise<boolean> {
    const session = this.#session;
    if (!(await this.#succeeds({ op: 'write', value: 1 }, startDeadlineMs))) return false;
    if (!(await session.repeat(() => reads(session, 1), startDeadlineMs))) return false;
    for (const client of session.clients) {
      if ((await client.send(read)).phase === 'ok') this.#readers.push(client);
    }
    return this.#readers.length > 0;
  }

  /** Whether an update succeeds, and every reader then returns the value. */
  async update(op: Op, value: Json): Promise<boolean> {
    if (!(await this.#succeeds(op, stepDeadlineMs))) return false;
    for (const client of this.#readers) {
      if (await this.#session.poll(() => reads(client, value), stepDeadlineMs)) continue;
      this.hasMisread = true;
      return false;
    }
    return true;
  }

  /** Many services mean "no value" by an empty one, in a comparison or as the mark of a deletion. */
  async distinguishesAbsence(hasCas: boolean, hasDelete: boolean): Promise<boolean> {
    const unused = 1;
    if (await this.#isAcceptedOnAnyNode({ op: 'cas', key: unused, value: [3, 2] }, hasCas))
      return false;
    const isAbsent = () => reads(this.#session, null, unused);
    return (
      (await this.#session.repeat(isAbsent, stepDeadlineMs)) &&
      (await this.update({ op: 'write', value: 3 }, 3)) &&
      !(await this.#isAcceptedOnAnyNode({ op: 'cas', value: [null, 2] }, hasCas)) &&
      (!hasDelete || (await this.update({ op: 'delete', value: null }, null)))
    );
  }

  async #isAcceptedOnAnyNode(op: Op, isSupported: boolean): Promise<boolean> {
    for (const client of isSupported ? this.#session.clients : []) {
      if ((await client.send(op)).phase === 'ok') return true;
    }
    return false;
  }

  #succeeds(op: Op, deadlineMs: number): Promise<boolean> {
    const session = this.#session;
    return session.repeat(async () => (await session.send(op)).phase === 'ok', deadlineMs);
  }
}

const read: Op = { op: 'read', value: null };

async function reads(client: SmokeClient, value: Json, key = 0): Promise<boolean> {
  const outcome = await client.send({ ...read, key });
  return outcome.phase === 'ok' && outcome.value === value;
}
