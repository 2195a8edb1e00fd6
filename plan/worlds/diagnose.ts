import { availableParallelism, totalmem } from 'node:os';
import type { KubernetesOptions } from '../../core/system/kubernetes.ts';
import { getArch, getOs } from '../../core/host/platform.ts';
import type { NamespaceProblem } from '../../worlds/local/namespaces/support.ts';
import { messageOf } from '../../core/failure.ts';
import { ownerMark } from '../../worlds/shared/owner.ts';
import { readPackageJson } from '../../core/host/package-root.ts';
import type { MachineCheck } from './machine-check.ts';
import { loadWorld } from './worlds.ts';
import { findToolchain } from '../../core/host/go-build.ts';
import { whyToolchainUnsupported } from '../../worlds/simulator/go/support.ts';
import { runAlone } from '../../worlds/simulator/linux/run-alone.ts';
import { createNativeGuest } from '../../worlds/simulator/native/guest.ts';
import { whyMachineUnsupported } from '../../worlds/simulator/native/support.ts';

/**
 * Reports what works on this machine: worlds, images, and mechanisms for link, disk and clock
 * faults. With a kubectl context, it reports on that cluster instead.
 */
export async function diagnoseMachine({
  context,
  helperImage,
}: KubernetesOptions): Promise<readonly MachineCheck[]> {
  if (context !== undefined) {
    const { diagnoseKubernetes } = await import('./diagnose-kubernetes.ts');
    return [...machine(), ...(await diagnoseKubernetes(context, helperImage))];
  }
  return [
    ...machine(),
    ...(await describeSimulation()),
    ...(await describeLocalWorld()),
    ...(await describeDocker()),
  ];
}

function machine(): MachineCheck[] {
  const gib = (totalmem() / 2 ** 30).toFixed(0);
  return [
    { what: 'dtest', state: 'info', found: readPackageJson().version },
    { what: 'Node.js', state: 'good', found: process.versions.node },
    {
      what: 'machine',
      state: 'info',
      found: `${getOs()} ${getArch()}, ${availableParallelism()} cores, ${gib} GiB`,
    },
  ];
}

async function describeSimulation(): Promise<MachineCheck[]> {
  if (getOs() !== 'darwin') return [describeSimulator(), describeGo(whyMachineUnsupported())];
  const { connectLocalEngine } = await import('../../docker/command-container.ts');
  const help = await connectLocalEngine().then(() => null, messageOf);
  const what = 'simulator';
  const simulator: MachineCheck =
    help === null
      ? { what, state: 'good', found: 'programs run in a Linux container, which dtest starts' }
      : { what, state: 'info', found: 'cannot run the command of a system file', help };
  return [simulator, describeGo(help === null ? null : 'the simulator needs a Docker engine')];
}

function describeSimulator(): MachineCheck {
  const what = 'simulator';
  try {
    const { code, log } = runAlone(createNativeGuest(), 1, {
      command: () => ['/bin/sh', '-c', ':'],
    });
    if (code !== 0) throw new Error(`expected /bin/sh to run in the simulator, got: ${log}`);
    return { what, state: 'good', found: 'Linux programs in any language can run in --world sim' };
  } catch (error) {
    return {
      what,
      state: 'info',
      found: 'cannot run the command of a system file',
      help: messageOf(error),
    };
  }
}

function describeGo(machineProblem: string | null): MachineCheck {
  const what = 'Go';
  try {
    const toolchain = findToolchain({ directory: process.cwd(), path: '.' });
    const help = machineProblem ?? whyToolchainUnsupported(toolchain);
    if (help !== null) return { what, state: 'info', found: toolchain.version, help };
    return {
      what,
      state: 'good',
      found: `${toolchain.version}; its programs can run in --world sim`,
    };
  } catch (error) {
    return {
      what,
      state: 'info',
      found: 'not available; only systems with `go` need it',
      help: messageOf(error),
    };
  }
}

async function describeLocalWorld(): Promise<MachineCheck[]> {
  const reason = await (await loadWorld('local')).unavailable();
  if (reason !== null) return [{ what: 'world local', state: 'missing', found: reason }];
  const { inspectLocal } = await import('../../worlds/local/doctor.ts');
  const { namespaces, disks, clocks } = await inspectLocal();
  return [
    { what: 'world local', state: 'good', found: 'child processes; no root needed' },
    describeLocalLinks(namespaces),
    ...describeMechanisms('local volumes', disks),
    ...describeMechanisms('local wall clocks', clocks),
  ];
}

function describeLocalLinks(problem: NamespaceProblem | null): MachineCheck {
  const what = 'local links';
  if (problem === null) return { what, state: 'good', found: 'a network namespace per node' };
  const { reason, remedy, command } = problem;
  const limits = 'proxies miss UDP, `nodePorts` and addresses that nodes advertise';
  const advice = command === undefined ? remedy : 'run dtest in the shell that this command opens:';
  return {
    what,
    state: 'info',
    found: `TCP proxies, because ${reason}`,
    help: advice === undefined ? limits : `${limits}; for such systems, ${advice}`,
    ...(command === undefined ? {} : { command }),
  };
}

async function describeDocker(): Promise<MachineCheck[]> {
  const { inspectDocker } = await import('../../docker/doctor.ts');
  try {
    const facts = await inspectDocker(ownerMark());
    const images = Object.entries(facts.images).map(
      ([name, { reference, present }]): MachineCheck => ({
        what: `image ${name}`,
        state: present ? 'good' : 'info',
        found: present ? reference : `${reference} is not there yet; the first run builds it`,
      }),
    );
    return [
      {
        what: 'world docker',
        state: 'good',
        found: `engine ${facts.engine}, API ${facts.api}, nodes reached by ${facts.reach}`,
      },
      ...images,
      {
        what: 'building without a registry',
        state: facts.buildWithoutRegistry === null ? 'good' : 'info',
        found: facts.buildWithoutRegistry ?? 'works, from Debian packages',
      },
      ...describeMechanisms('cutting links', facts.linkFaults),
      ...describeMechanisms('slow and lossy links', facts.linkImpairments),
      ...describeMechanisms('volumes', facts.disks),
      {
        what: 'changing processes in containers',
        state: facts.reachesProcesses ? 'good' : 'info',
        found: facts.reachesProcesses
          ? 'works'
          : 'needs root on the Docker host; without it, limit:open-files is refused, disk:slow needs a bundled system, and wall-clock needs libfaketime in the image',
      },
    ];
  } catch (error) {
    return [
      {
        what: 'world docker',
        state: 'missing',
        found: messageOf(error),
        help: 'install Docker Engine or Docker Desktop and start it; without it runs use the local world',
      },
    ];
  }
}

function describeMechanisms(
  purpose: string,
  mechanisms: Readonly<Record<string, string | null>> | undefined,
): MachineCheck[] {
  if (mechanisms === undefined) {
    const found = 'can be tested once the helper image is built';
    return [{ what: `${purpose} in docker`, state: 'info', found }];
  }
  return Object.entries(mechanisms).map(([name, reason]) => ({
    what: `${purpose} by ${name}`,
    state: reason === null ? 'good' : 'info',
    found: reason ?? 'works',
  }));
}
