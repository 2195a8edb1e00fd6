import { type ViewBug, mutateViews } from '../../views/bugs.ts';
import { isPrimary } from '../../views/commit.ts';
import { appendAt, lastIndexOf } from '../../views/log.ts';
import type { ViewState } from '../../views/state.ts';
import { lateBackups, latePrimaries, isolatedPrimaries } from './repro-args.ts';

/** Bugs in view changes and in the primary's authority. */
export const viewBugs: readonly ViewBug[] = [
  {
    name: 'pb-no-view-check',
    summary: 'Backups accept writes from any view, even from a deposed primary.',
    source: 'Oki and Liskov 1988 (why messages name their view)',
    anomaly: 'an acknowledged write is lost',
    reproArgs: latePrimaries,
    plant: mutateViews({
      after(state, effects, input) {
        const feed = input.kind === 'message' && input.message.kind === 'feed' && input.message;
        if (feed === false || feed.view >= state.view.number || feed.entries.length === 0) {
          return effects;
        }
        const { view, previousIndex, entries } = feed;
        const { log } = state;
        if (previousIndex < log.baseIndex || previousIndex > lastIndexOf(log)) return effects;
        appendAt(log, previousIndex + 1, entries);
        const message = { kind: 'held', view, index: previousIndex + entries.length } as const;
        return [...effects, { kind: 'send', to: input.from, message }];
      },
    }),
  },
  {
    name: 'pb-self-promote',
    summary:
      'A backup that loses contact with the primary promotes itself, bypassing the view service.',
    source: 'MIT 6.824, lab 2 of 2013 (why there is a view service)',
    anomaly: 'two primaries accept writes at once',
    reproArgs: isolatedPrimaries,
    plant: selfPromoting(),
  },
  {
    name: 'pb-stale-primary-read',
    summary: 'The primary serves reads without confirming that it is still the primary.',
    source: 'aphyr.com, Jepsen: MongoDB stale reads',
    anomaly: 'stale read',
    reproArgs: isolatedPrimaries,
    plant: mutateViews({
      before(state, input) {
        const { reading, view } = state;
        for (const node of view.members) reading.confirmed[node] = Infinity;
        return input;
      },
    }),
  },
  {
    name: 'pb-promote-before-sync',
    summary: 'A backup that has just joined counts as caught up, and may be the next primary.',
    source: 'Oki and Liskov 1988 (why a view begins with the state)',
    anomaly: 'an acknowledged write is lost',
    reproArgs: lateBackups,
    plant: mutateViews({
      before(state, input) {
        if (isPrimary(state)) Object.assign(state, { floorIndex: 0, ownFloorIndex: 0 });
        return input;
      },
    }),
  },
];

function selfPromoting(): ViewBug['plant'] {
  const heardMs = new WeakMap<ViewState, number>();
  return mutateViews({
    before(state, input, nowMs) {
      const { view, register, self, settings } = state;
      const isHeard = input.kind === 'message' && input.message.kind === 'feed';
      const isBackup = view.members.includes(self) && !isPrimary(state);
      if (isHeard || !isBackup) heardMs.set(state, nowMs);
      if (nowMs - (heardMs.get(state) ?? nowMs) < settings.electionMs) return input;
      const members = [self];
      register.latest = { number: view.number + 1, members, holders: members };
      return input;
    },
  });
}
