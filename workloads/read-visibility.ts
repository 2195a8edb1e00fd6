import type { Op, OpName, Outcome } from '../core/history/event.ts';
import type { Json } from '../core/json.ts';
import { sameData } from '../core/collections/same-data.ts';
import type { SmokeClient, VisibilityTest } from '../core/workload/smoke-test.ts';

interface ReadOptions {
  readonly update: OpName;
  readonly read: Op;
  /** The results of a read of an unused object. Absent if they are unknown, and an update may change nothing. */
  readonly unused?: readonly Json[];
  readonly sendUpdate: (writer: SmokeClient) => Promise<Outcome | null>;
}

/**
 * An update is visible on a node once it changes what that node reads, whatever the object held
 * before. From then on, it is visible wherever a read returns the same.
 */
export function createReadVisibility(options: ReadOptions): VisibilityTest {
  const { update, read, unused } = options;
  const readOn = async (client: SmokeClient): Promise<Json | undefined> => {
    const outcome = await client.send(read);
    return outcome.phase === 'ok' ? outcome.value : undefined;
  };
  return {
    update,
    lookup: read.op,
    isRepeatable: true,
    async sendUpdate(writer, readers) {
      const before = new Map<SmokeClient, Json | undefined>();
      for (const client of readers) before.set(client, await readOn(client));
      if ((await options.sendUpdate(writer))?.phase !== 'ok') return 'refused';
      const isChanged = (client: SmokeClient, result: Json): boolean =>
        ![before.get(client), ...(unused ?? [])].some((old) => isSameResult(old, result));
      const own = unused === undefined ? await readOn(writer) : undefined;
      if (unused === undefined && (own === undefined || !isChanged(writer, own)))
        return 'unobservable';
      let seen: Json | undefined;
      return {
        async lookUp(client) {
          const result = await readOn(client);
          if (result === undefined) return 'refused';
          // A replica that lags may have been in this state already, if the update undoes another.
          if (isChanged(client, result) || isSameResult(own, result)) seen ??= result;
          return isSameResult(seen, result) ? 'visible' : 'missing';
        },
      };
    },
  };
}

/** A set may be returned in any order. */
function isSameResult(one: Json | undefined, other: Json): boolean {
  const sort = (result: Json): Json =>
    Array.isArray(result) ? (result as Json[]).map((each) => JSON.stringify(each)).sort() : result;
  return one !== undefined && sameData(sort(one), sort(other));
}
