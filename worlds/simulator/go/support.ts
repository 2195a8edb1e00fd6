import type { GoToolchain } from '../../../core/host/go-build.ts';
import type { System } from '../../../core/system/system.ts';
import { ambushStages, isScripted } from '../../../core/faults/ambush.ts';

const minMinor = 24;

/** Why the simulator cannot run the programs of a toolchain, as a clause; null if it can. */
export function whyToolchainUnsupported({ version, minor, arch }: GoToolchain): string | null {
  if (arch !== 'amd64' && arch !== 'arm64')
    return `the simulator runs Go programs on amd64 and arm64, not on ${arch}; use --world local`;
  // A release that dtest does not know is refused only if an edit of the overlay or the self-test fails.
  if (minor >= minMinor) return null;
  return `the simulator supports Go 1.${minMinor} and later, not ${version}; install a newer Go, raise the \`go\` line of go.mod, or use --world local`;
}

const faultsOfPrograms = new Set(['stop', 'wall-clock', 'reset']);
const faultsOfMajorities = new Set([
  'power:all',
  'ambush:kill',
  'ambush:power',
  'ambush:second-election',
]);

/** Why the system's kind of simulated machine lacks a fault, given as `KIND` or `KIND:VARIANT`; null if it has it. */
export function whySimulatedFaultUnsupported(
  { launch, driver, extensions, traits }: System,
  fault: string,
): string | null {
  if (launch.isUserProgram && !traits.fullRestart && faultsOfMajorities.has(fault))
    return 'it can restart a majority, and the system has `fullRestart: false`';
  const [kind, variant = ''] = fault.split(':');
  const stages = kind === 'ambush' ? ambushStages[variant] : undefined;
  if (!launch.isUserProgram) {
    if (!faultsOfPrograms.has(fault) && stages?.includes('protocol') !== false) return null;
    const advice = stages?.includes('real') === false ? '' : '; use --world local or docker';
    return `the simulator has it only for programs${advice}`;
  }
  if (stages?.includes('program') === false || fault === 'power:in-the-act')
    return 'the simulator cannot see the state of a program; use ambush:power or ambush:isolate';
  if (kind === 'ambush' && isScripted(variant) && !driver.reportsLeader)
    return 'it needs to know the leader; add `leader` to the system file';
  const custom = extensions?.nemeses?.find(({ name }) => name === fault);
  return custom === undefined || custom.requires.hasManagedHooks
    ? null
    : 'its functions run in real time; create it with defineNemesis, or use --world local';
}
