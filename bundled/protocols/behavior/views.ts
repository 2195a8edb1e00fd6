import type { BehaviorInvariant } from '../../../core/protocol/behavior-invariant.ts';
import type { ConsensusSnapshot } from '../consensus.ts';
import type { ViewMessage } from '../views/messages.ts';
import type { ViewRecord } from '../views/records.ts';
import { StoredLog } from './stored-log.ts';

export const viewMessageRules: BehaviorInvariant<ViewMessage> = {
  name: 'justified messages',
  summary:
    'A member has on its disk the view in which it replicates, and the entries that it acknowledges (van Renesse and Schneider 2004).',
  watch:
    () =>
    ({ self }) => {
      const log = new StoredLog();
      let view = 0;
      return {
        stored({ snapshot, records, replacesAll }) {
          if (replacesAll) {
            view = 0;
            log.reset((snapshot as ConsensusSnapshot | undefined)?.index ?? 0, 0);
          }
          for (const record of records as readonly ViewRecord[]) {
            if (record.kind === 'view') view = record.view.number;
            if (record.kind !== 'entries') continue;
            const views = record.entries.map((entry) => entry.view);
            log.write(record.index, views);
          }
          return null;
        },
        sent(_, message) {
          if (message.kind !== 'held' && message.kind !== 'feed') return null;
          // Every node knows the first view without storing it.
          if (message.view > Math.max(view, 1)) {
            return `${self} sent ${message.kind} in view ${message.view}, but its disk has view ${view}`;
          }
          if (message.kind !== 'held' || message.index <= log.lastIndex()) return null;
          return `${self} acknowledged entry ${message.index}, but its disk ends at entry ${log.lastIndex()}`;
        },
      };
    },
};
