// How processes begin, change their program, and end.
import { alignUp, encodeLongs, readLong } from '../abi.ts';
import type { CallContext, MachineContext } from '../calls/context.ts';
import { DescriptorTable } from '../descriptor-table.ts';
import type { Launch, ProcessImage } from './loader.ts';
import { forgetCall } from './pending-calls.ts';
import { describeEnd, listHeldSignals, sendSignal } from './signals.ts';
import { type Kernel, type OwnState, type Process, type Timer, wakeAll } from './state.ts';

const stackLimit = 3;
const defaultStackBytes = 8 << 20;
const maxStackBytes = 1 << 30;
export const maxThreadNameBytes = 15;

function createOwnState(): OwnState {
  return {
    threads: new Map(),
    pendingCalls: new Map(),
    results: new Map(),
    signals: [],
    sentSignals: new Map(),
    heldSignals: 0n,
    childWaiters: [],
    timers: new Map(),
    wakeNs: 0,
    turnCount: 0,
    emptyPolls: 0,
    parentDeathSignal: 0,
    borrower: undefined,
    status: undefined,
  };
}

function useImage(image: ProcessImage): Pick<Process, 'image' | 'memory' | 'addressSpace'> {
  return { image, memory: image.memory, addressSpace: image.addressSpace };
}

export function startFirstProcess(
  kernel: Kernel,
  context: MachineContext & Pick<CallContext, 'cwd' | 'noteGap'>,
  launch: Launch,
): Process {
  const pid = ++kernel.lastId;
  const process: Process = {
    ...context,
    ...createOwnState(),
    ...useImage(kernel.loader.createImage()),
    kernel,
    pid,
    parent: undefined,
    group: pid,
    session: pid,
    ignoresChildren: false,
    executable: launch.executable,
    environment: launch.environment,
    descriptors: new DescriptorTable(pid),
    unixNames: new Map(),
    limits: new Map([[stackLimit, encodeLongs(defaultStackBytes, -1)]]),
    umask: 0o22,
    signal: (number) => sendSignal(process, { number }),
  };
  kernel.processes.set(pid, process);
  load(process, launch);
  return process;
}

export function forkProcess(parent: Process, isVfork: boolean): Process {
  const { kernel } = parent;
  const pid = ++kernel.lastId;
  const child: Process = {
    ...parent,
    ...createOwnState(),
    ...useImage(isVfork ? parent.image : parent.image.prepareFork()),
    pid,
    parent,
    descriptors: parent.descriptors.copy(pid),
    limits: new Map(parent.limits),
    signal: (number) => sendSignal(child, { number }),
  };
  child.threads.set(pid, parent.threads.get(parent.pid) ?? '');
  if (isVfork) parent.borrower = child;
  kernel.processes.set(pid, child);
  return child;
}

export function replaceProgram(process: Process, launch: Launch): void {
  const { kernel, descriptors, timers } = process;
  leaveImage(process);
  for (const fd of descriptors.closedOnExec) descriptors.close(fd);
  for (const [id, timer] of timers) {
    // Only the alarm survives.
    if (id === 0) continue;
    cancelTimer(kernel, timer);
    timers.delete(id);
  }
  process.signals.push(...listHeldSignals(process));
  Object.assign(process, useImage(kernel.loader.createImage()));
  load(process, launch);
}

export function endProcess(process: Process, status: number): void {
  const { kernel, parent } = process;
  leaveImage(process);
  process.status = status;
  process.descriptors.closeAll();
  for (const timer of process.timers.values()) cancelTimer(kernel, timer);
  for (const child of kernel.processes.values()) {
    if (child.parent !== process) continue;
    child.parent = undefined;
    if (child.status !== undefined) kernel.processes.delete(child.pid);
    sendSignal(child, { number: child.parentDeathSignal });
  }
  if (parent === undefined || parent.ignoresChildren) kernel.processes.delete(process.pid);
  if (parent === undefined) return;
  sendSignal(parent, describeEnd(process));
  wakeAll(parent.childWaiters);
}

function cancelTimer({ armedTimers }: Kernel, timer: Timer): void {
  if (armedTimers.delete(timer)) timer.onProcessEnd?.();
}

function leaveImage(process: Process): void {
  const { parent, image } = process;
  for (const call of process.pendingCalls.values()) {
    call.sleep?.onProcessEnd?.();
    forgetCall(process, call);
  }
  process.results.clear();
  process.threads.clear();
  if (parent?.borrower === process) {
    parent.borrower = undefined;
    image.message.add('endVfork', 0);
  } else {
    image.close();
  }
}

function load(process: Process, launch: Launch): void {
  const { executable } = launch;
  const { kernel, image, pid, rng } = process;
  const limit = readLong(process.limits.get(stackLimit) as Buffer, 0);
  const stackBytes =
    limit < 0
      ? maxStackBytes
      : alignUp(
          Math.min(Math.max(limit, defaultStackBytes), maxStackBytes),
          image.memory.pageBytes,
        );
  const environment = kernel.loader.adaptEnvironment(launch);
  kernel.loader.load(image, { ...launch, environment, pid, stackBytes, rng });
  process.environment = environment;
  process.executable = executable;
  process.threads.set(pid, executable.program.file.name.slice(0, maxThreadNameBytes));
  process.wakeNs = 0;
}
