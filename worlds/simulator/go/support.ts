import type { GoToolchain } from '../../../core/go-build.ts';
import { getOs } from '../../../core/platform.ts';
import type { System } from '../../../core/system.ts';

const minMinor = 24;
const maxMinor = 26;

/** Why the simulator cannot run Go programs on this operating system, as a clause; null if it can. */
export function whyOsUnsupported(): string | null {
  return getOs() === 'linux'
    ? null
    : `the simulator runs Go programs only on Linux, not on ${getOs()}; run dtest in a Linux container, or use --world local`;
}

/** Why the simulator cannot run the programs of a toolchain, as a clause; null if it can. */
export function whyToolchainUnsupported({ version, minor, arch }: GoToolchain): string | null {
  if (arch !== 'amd64' && arch !== 'arm64')
    return `the simulator runs Go programs on amd64 and arm64, not on ${arch}; use --world local`;
  if (minor >= minMinor && minor <= maxMinor) return null;
  return `the simulator supports Go 1.${minMinor} to 1.${maxMinor}, not ${version}; set GOTOOLCHAIN=go1.${maxMinor}.0, or use --world local`;
}

const faultsOfPrograms = new Set(['stop', 'wall-clock']);
const faultsOfDisks = new Set([
  'power',
  'disk',
  'corrupt',
  'wipe',
  'ambush:files',
  'ambush:sync',
  'ambush:hung-disk',
]);

/** Why the system's kind of simulated machine lacks a fault, given as `KIND` or `KIND:VARIANT`; null if it has it. */
export function whySimulatedFaultUnsupported(
  { launch, driver, extensions }: System,
  fault: string,
): string | null {
  if (launch.go === undefined)
    return faultsOfPrograms.has(fault)
      ? 'the simulator has it only for Go programs; use --world local or docker'
      : null;
  if (faultsOfDisks.has(fault)) return 'the simulator does not model the disk of a Go program';
  if (fault === 'ambush:cut-off') return 'the simulator cannot see the state of a Go program';
  if (fault === 'ambush' && driver.reportsLeader !== true)
    return 'it needs to know the leader; add `leader` to the system file';
  const isCustom = extensions?.nemeses?.some(({ name }) => name === fault) === true;
  return isCustom ? 'its hooks run in real time; use --world local' : null;
}
