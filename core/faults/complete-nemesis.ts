// The defaults of a fault's declarations. Its author leaves out what does not apply, and the registry completes it.
import { applyDefaults } from '../collections/apply-defaults.ts';
import type { FaultEvidence } from './fault-evidence.ts';
import type { FaultEffects, FaultRequirements, FaultSelection, Nemesis } from './nemesis.ts';

const defaultSelection = {
  isInAll: false,
  isStateTriggered: false,
  takesFile: false,
  optInVariants: [],
  standaloneVariants: [],
  optInForProtocols: [],
  electionVariants: [],
  minorityVariants: [],
  threeNodeVariants: [],
};

const defaultRequirements = {
  withdrawsNames: false,
  cutsLinks: false,
  setsCuts: false,
  setsAmbush: false,
  holdsTraffic: false,
  hasManagedHooks: false,
  impairsLinks: false,
  cutsClients: false,
  needsPeers: false,
  mechanisms: [],
  like: [],
  streamVariants: [],
};

const defaultEffects = {
  mayCrashNodes: false,
  needsQuorumToHeal: false,
  delayingVariants: [],
};

const defaultEvidence = {
  sparesClients: false,
};

/** The fields of a declaration, of which those with a default are always present. */
type Completed<Fields, Defaults> = Fields & Required<Pick<Fields, keyof Defaults & keyof Fields>>;

/** A nemesis as plans and runs see it, with every flag and every list of its declarations. */
export interface CompleteNemesis extends Nemesis {
  readonly selection: Completed<FaultSelection, typeof defaultSelection>;
  readonly requires: Completed<FaultRequirements, typeof defaultRequirements>;
  readonly effects: Completed<FaultEffects, typeof defaultEffects>;
  readonly evidence: Completed<FaultEvidence, typeof defaultEvidence>;
}

export function completeNemesis(nemesis: Nemesis): CompleteNemesis {
  const { selection = {}, requires = {}, effects = {}, evidence = {} } = nemesis;
  return {
    ...nemesis,
    selection: applyDefaults<CompleteNemesis['selection']>(defaultSelection, selection),
    requires: applyDefaults<CompleteNemesis['requires']>(defaultRequirements, requires),
    effects: applyDefaults<CompleteNemesis['effects']>(defaultEffects, effects),
    evidence: applyDefaults<CompleteNemesis['evidence']>(defaultEvidence, evidence),
  };
}
