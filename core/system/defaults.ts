// The defaults of a system. They are applied where it is built, so that its readers need not know them.
import { type Declared, applyDefaults } from '../collections/apply-defaults.ts';
import type { Launch, SystemTraits } from './system.ts';

const defaultTraits: SystemTraits = {
  mayBeAskedToExit: false,
  statesNodes: false,
  hasNoLeader: false,
  mayKeepFormerLeader: false,
  needsOperator: false,
  mayCompareStaleValues: false,
  isHttp: false,
  asksAllNodes: false,
  hasClientProcesses: false,
  startsProcessPerOperation: false,
  hasSetupCommands: false,
  simulatesNodeJs: false,
  mayCarryTexts: false,
  mayHoldOldKeys: false,
  declaresKeys: false,
  hidesKeyUse: false,
  targetsLeaderFirst: false,
  needsBaseline: false,
  mayIgnoreKeys: false,
  fullRestart: true,
  isInMemory: false,
  maxNodes: Infinity,
  expectedExits: [],
  mustSurvive: [],
  logViolations: [],
};

export function createTraits(declared: Declared<SystemTraits> = {}): SystemTraits {
  return applyDefaults(defaultTraits, declared);
}

const defaultLaunch = {
  isUserProgram: false,
  usesServerClockAndDisk: false,
  sharesAddresses: false,
  mayBypassProxies: false,
  hasCommandPerNode: false,
  fixedPorts: false,
  databases: [],
};

export function createLaunch(
  declared: Declared<Launch> & Pick<Launch, 'ports' | 'image' | 'command'>,
): Launch {
  const { ports, image, command } = declared;
  return applyDefaults<Launch>({ ...defaultLaunch, ports, image, command }, declared);
}
