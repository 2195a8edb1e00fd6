import { defineNemesis } from 'dtest';

export const rollback = defineNemesis({
  name: 'rollback',
  summary: 'copies the files of nodes, and later restarts them on that old copy',
  targets: ['one', 'all'],
  uses: ['pause', 'files'],
  effects: { violatesAssumption: 'disks return to an earlier state' },
  async inject({ targets }) {
    for (const node of targets) await node.pause();
    for (const node of targets) await node.files.save();
    for (const node of targets) await node.resume();
  },
  // dtest starts the nodes afterwards.
  heal: ({ targets }) => Promise.all(targets.map((node) => node.files.restore())),
});
