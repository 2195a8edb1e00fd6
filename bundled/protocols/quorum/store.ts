import type { Store } from '../store.ts';
import { quorumBugs } from './bugs/index.ts';
import { quorum } from './quorum.ts';
import { quorumSettings } from './settings.ts';

export const quorumStore: Store = {
  protocol: quorum,
  settings: quorumSettings,
  bugs: quorumBugs.map((bug) => ({ ...bug, protocol: () => bug.plant(quorum) })),
  hasSessions: false,
  isAdministrable: false,
  hasNoLeader: true,
};
