import type {
  ClockControl,
  DiskControl,
  DiskFault,
  DiskTally,
  Node,
  Pausable,
  PowerControl,
  PowerMoment,
  WallClockControl,
} from '../../../core/cluster/cluster.ts';
import type { SimulatedEnvironment } from '../../../core/simulation/environment.ts';
import type {
  Incarnation,
  LogChunk,
  Monitored,
  NodeExit,
} from '../../../core/cluster/incarnation.ts';
import type { NodeId } from '../../../core/cluster/node-id.ts';
import type { IncarnationStart, StartKind } from '../../../core/cluster/incarnation-start.ts';
import {
  type DataDirectory,
  type Stoppable,
  stopGraceMs,
} from '../../../core/cluster/real-node.ts';
import type { Rng } from '../../../core/math/rng.ts';
import type { VirtualNetwork } from '../../../core/simulation/virtual-network.ts';
import { sampleMs } from '../environment.ts';
import { type LocalClock, createMachineClock } from '../local-clock.ts';
import type { MachineContext } from './calls/context.ts';
import type { FileSystem } from './files/file-system.ts';
import type { Installation } from './files/initial-files.ts';
import type { Guest, Invocation, Program } from './guest.ts';
import type { Launcher } from './launcher.ts';
import type { IpHost } from './network/ip.ts';
import { NodeLog } from './node-log.ts';
import { type NodeEvent, describeEvent } from './node-event.ts';
import { createDiskDelays } from './disk-delays.ts';
import { waitForSlowStop } from './slow-stop.ts';
import { StorageErrors } from './storage-errors.ts';
import { Holds } from './holds.ts';
import { SlowParts } from './slow-parts.ts';
import { type IncarnationState, Incarnations, type ProcessEnd } from './incarnations.ts';
import { Storage, type StorageSettings } from './storage.ts';
import type { DataFiles } from './disk/data-files.ts';
import { type StackFrame, type ThreadStack, groupStacks } from '../../../core/simulation/stacks.ts';
import type { MachineEvent, MachineEventKind } from '../../../core/run/timeline.ts';
import type { Debugger } from '../trace.ts';
import type { RecentEvents } from './recent-events.ts';
import { copyFiles } from './files/snapshot.ts';

export interface LinuxMachineOptions extends Pick<Node, 'id' | 'addresses'>, StorageSettings {
  readonly conditions: SimulatedEnvironment;
  readonly host: IpHost;
  readonly guest: Guest;
  readonly installation: Pick<Installation, 'cwd' | 'hosts'>;
  readonly virtualNetwork: VirtualNetwork;
  readonly launcher: Launcher;
  readonly recentEvents: RecentEvents;
  readonly prepareStart: (kind: StartKind, files: FileSystem) => Invocation;
  readonly onOutput: (bytes: Uint8Array) => void;
  readonly onEvent: (machine: LinuxMachine, event: NodeEvent) => void;
}

export interface CrashOptions {
  readonly why: string;
  readonly losesPower: boolean;
  /** Whether the next process runs only after `wake`. Default: false. */
  readonly staysDown?: boolean;
}

/** Programs seed themselves from the clock, so nodes that started in one instant would act alike. */
const bootMs = [1, 20] as const;
/** The monotonic clock of a machine whose power is back. */
const uptimeMs = [5000, 30_000] as const;
const sigterm = 15;

/** A simulated machine that runs one program. */
export class LinuxMachine
  implements
    Node,
    Pausable,
    Stoppable,
    ClockControl,
    WallClockControl,
    PowerControl,
    DiskControl,
    Monitored,
    DataDirectory
{
  readonly moments = [];
  readonly id: NodeId;
  readonly addresses: Node['addresses'];
  readonly virtualNetwork: VirtualNetwork;
  readonly data: DataFiles;
  readonly slowParts: SlowParts;
  readonly holds: Holds;
  hasMetStorageFault = false;
  /** Whether dtest is holding back the first starts of its peers, so that an exit is no crash. */
  isAlone = false;
  /** Whether nothing else disturbs the cluster, so that a shutdown has no reason not to end. */
  mayStopSlowly = false;
  readonly #storage: Storage;
  readonly #storageErrors: StorageErrors;
  readonly #options: LinuxMachineOptions;
  readonly #clock: LocalClock;
  readonly #log: NodeLog;
  readonly #incarnations: Incarnations;
  #process: Program | undefined;
  #suspended: Program | undefined;
  #wallAheadMs = 0;
  #failing: { readonly moment: PowerMoment; readonly share: number } | undefined;
  /** The latest message that the process has yet to handle. */
  #received: NodeEvent | undefined;

  constructor(options: LinuxMachineOptions) {
    const { id, time, conditions, rng, guest, installation } = options;
    this.id = id;
    this.addresses = options.addresses;
    this.virtualNetwork = options.virtualNetwork;
    this.#options = options;
    this.#clock = createMachineClock(time, conditions.clocks, rng);
    this.slowParts = new SlowParts(time, rng.split('slow parts'));
    this.holds = new Holds(time, (thread) => this.#process?.readHeldStack?.(thread) ?? []);
    this.#log = new NodeLog(time);
    this.#incarnations = new Incarnations(this.#log, () => time.nowNs() / 1e6);
    this.#storage = new Storage({
      ...options,
      log: this.#log,
      record: (event) => this.record(event),
      install: (files) => guest.install(files, { ...installation, hostname: id }),
      getWallMs: () => this.#clock.nowMs() + this.#getWallOffsetMs(),
      onChange: (name) => this.observe({ kind: 'file', name }),
    });
    this.#storageErrors = new StorageErrors({
      time,
      storage: this.#storage,
      log: this.#log,
      record: (event) => this.record(event),
      isRunning: (incarnation) =>
        this.#process !== undefined && this.#incarnations.getLatest() === incarnation,
      admit: (how) => this.#admit('disk', how, 'previous'),
      kill: (how) => this.#kill(how),
      boot: () => this.boot(),
    });
    this.data = this.#storage.data;
    time.trace?.onMachine?.(this);
  }

  start(): Promise<void> {
    this.boot();
    return Promise.resolve();
  }

  /** Starts the process unless it is running. */
  boot(): void {
    if (this.#process !== undefined) return;
    const { time, host, guest, conditions, launcher, prepareStart, onOutput } = this.#options;
    host.hasPower = true;
    this.#storage.files.disk.faults.repeat();
    const rng = this.#options.rng.split(`life ${this.#incarnations.all.length}`);
    this.note('started', 'start');
    const incarnation = this.#incarnations.begin();
    const { start } = incarnation;
    this.#process = guest.start({
      time,
      launcher,
      machine: this.#createContext(incarnation, rng),
      ...prepareStart(start.kind, this.#storage.files),
      clock: this.#clock,
      bootMs: sampleMs(bootMs, rng),
      hasRandomSchedule: conditions.goroutines !== undefined,
      afterTurn: () => {
        if (this.#received !== undefined) this.#emit(this.#received);
        this.#received = undefined;
      },
      getWallOffsetMs: () => this.#getWallOffsetMs(),
      onOutput: (bytes) => {
        onOutput(bytes);
        this.#log.write(bytes);
        this.record({ kind: 'log', content: bytes });
      },
      onGap: (what) => this.#recordGap(incarnation, what),
      onAbort: (pid) => incarnation.recordAbort(pid),
      onChildCrash: (code, stack) => incarnation.recordChildCrash({ code, stack }),
      onExit: (code, stack) => {
        if (this.isAlone) {
          this.repeatFirstStart();
          this.#recordEnd(`exited with code ${code} before the cluster was started`, 'machine');
          return;
        }
        this.#recordEnd(`exited with code ${code}`, 'exit', { code, stack });
        if (!incarnation.isStopping) time.soon(() => this.#storageErrors.restartAfterExit());
      },
    });
    this.observe({ kind: 'start', name: '', isFirst: start.kind === 'first' });
  }

  kill(): Promise<void> {
    this.#kill('killed');
    return Promise.resolve();
  }

  /** Ends the process of a run that is over, which is no fault. */
  shutDown(): void {
    this.#kill('ended with the run', 'machine');
  }

  /** Ends a running process where it is now, and starts another. */
  crash({ why, losesPower, staysDown = false }: CrashOptions): void {
    const process = this.#process;
    if (process === undefined || this.#incarnations.getLatest()?.isStopping) return;
    process.halt();
    this.#options.time.soon(() => {
      if (this.#process !== process) return;
      if (losesPower) this.#losePower(`lost power (${why})`);
      else this.#kill(`killed (${why})`);
      this.boot();
      if (staysDown) this.suspend('it stays down for a while');
    });
  }

  repeatFirstStart(): void {
    this.#incarnations.repeatFirstStart();
  }

  hasChildProcesses(): boolean {
    return this.#process?.hasChildProcesses?.() === true;
  }

  /** Makes every file durable, as Linux does within 30 s. */
  saveFiles(): void {
    const { disk } = this.#storage.files;
    disk.endSync(disk.beginSync('all'));
    this.note('all of its files were written back');
  }

  losePower(): Promise<void> {
    this.#losePower('lost power');
    return Promise.resolve();
  }

  failAfter(moment: PowerMoment, share: number): Promise<void> {
    this.#failing = { moment, share };
    return Promise.resolve();
  }

  failWhen(): Promise<void> {
    return Promise.reject(new Error('the simulator cannot see the state of a program'));
  }

  neverFail(): Promise<void> {
    this.#failing = undefined;
    return Promise.resolve();
  }

  setDiskFault(fault: DiskFault): Promise<void> {
    this.#storage.files.disk.faults.current = fault;
    return Promise.resolve();
  }

  takeDiskTally(): DiskTally {
    return this.#storage.takeTally();
  }

  flipBit(): Promise<boolean> {
    this.hasMetStorageFault = true;
    return Promise.resolve(this.#storage.flipBit());
  }

  wipeDisk(): Promise<void> {
    this.note('its data was wiped');
    this.hasMetStorageFault = true;
    this.#incarnations.recordWipe();
    this.#storage.wipe();
    return Promise.resolve();
  }

  /** Reports an event. A message counts as received after the turn that can read it. */
  observe(event: NodeEvent): void {
    if (event.kind === 'receive') this.#received = event;
    else this.#emit(event);
  }

  async stop(): Promise<boolean> {
    const incarnation = this.#incarnations.getLatest();
    if (incarnation === undefined || this.#process === undefined) return true;
    incarnation.isStopping = true;
    this.note('sent SIGTERM');
    this.#process.signal(sigterm);
    await this.#options.time.clock.sleep(stopGraceMs, incarnation.ended.signal);
    if (this.mayStopSlowly) {
      const dumpStacks = (): Promise<unknown> => this.dumpStacks();
      await waitForSlowStop(incarnation, {
        ...this.#options,
        all: this.#incarnations.all,
        dumpStacks,
      });
    }
    if (incarnation.ended.signal.aborted) return true;
    this.#kill('killed');
    return false;
  }

  pause(): Promise<void> {
    return this.#change('paused', () => this.#process?.setPaused('fault', true));
  }

  resume(): Promise<void> {
    return this.#change('resumed', () => this.#process?.setPaused('fault', false));
  }

  /** Pauses the process after its turn and until `wake`, whatever other faults do. */
  suspend(why: string): void {
    this.note(`paused (${why})`);
    this.#setSuspended(true);
  }

  wake(): void {
    // A crash that is due in this event comes first.
    this.#options.time.soon(() => {
      if (this.#suspended !== undefined && this.#suspended === this.#process) this.note('resumed');
      this.#setSuspended(false);
    });
  }

  jumpClock(forwardMs: number): Promise<void> {
    return this.#change(`clock jumps ${forwardMs} ms ahead`, () => this.#clock.jump(forwardMs));
  }

  setClockRate(rate: number): Promise<void> {
    return this.#change(`clock runs at ${rate} of true time`, () => {
      this.#clock.setRate(rate);
      if (rate === 1) this.#clock.synchronize();
    });
  }

  setWallClock(aheadMs: number): Promise<number> {
    this.#wallAheadMs = aheadMs;
    return Promise.resolve(1);
  }

  isRunning(): Promise<boolean> {
    return Promise.resolve(this.#process !== undefined);
  }

  isListening(): Promise<boolean> {
    const [address] = Object.values(this.addresses);
    return Promise.resolve(address !== undefined && this.#options.host.isListening(address.port));
  }

  storesData(): Promise<boolean> {
    return Promise.resolve(this.data.hasAny());
  }

  getStart(): IncarnationStart | undefined {
    return this.#incarnations.getLatest()?.start;
  }

  /** Returns how the latest process ended, unless it was killed. */
  getExit(): NodeExit | undefined {
    return this.#incarnations.getLatest()?.exit;
  }

  incarnations(): Promise<readonly Incarnation[]> {
    return Promise.resolve(this.#incarnations.all.map((incarnation) => incarnation.describe()));
  }

  /** Lists what any of its processes has asked the simulator for in vain. */
  listGaps(): string[] {
    return this.#incarnations.listGaps();
  }

  note(message: string, kind: MachineEventKind = 'machine'): void {
    this.#log.note(message);
    this.record({ kind, text: message });
  }

  /** Records an event without adding it to the node's log. */
  record(event: MachineEvent): void {
    const { time, recentEvents } = this.#options;
    recentEvents.add(this.id, time.nowNs(), event);
    time.trace?.programs?.record(this.id, event);
  }

  dumpStacks(): Promise<readonly ThreadStack[]> {
    const stacks = this.#process?.dumpStacks?.() ?? [];
    for (const { count, description } of groupStacks(stacks))
      this.note(`${count} × ${description}`, 'stack');
    return Promise.resolve(stacks);
  }

  readCallStack(): readonly StackFrame[] {
    return this.#process?.readCallStack?.() ?? [];
  }

  countKernelRequests(): number {
    return this.#process?.countRequests?.() ?? 0;
  }

  prepareDebugger(): Debugger | undefined {
    return this.#process?.prepareDebugger?.();
  }

  logs(): Promise<string> {
    return Promise.resolve(this.#log.getTail());
  }

  // oxlint-disable-next-line typescript/require-await -- Virtual time cannot wait for real I/O.
  async *streamLogs(): AsyncIterable<LogChunk> {
    yield* this.#log.read();
    yield* this.#storage.readLogFiles();
  }

  #setSuspended(isSuspended: boolean): void {
    this.#process?.setPaused('ambush', isSuspended);
    this.#suspended = isSuspended ? this.#process : undefined;
  }

  #getWallOffsetMs(): number {
    return this.#clock.getWallOffsetMs() + this.#wallAheadMs;
  }

  #emit(event: NodeEvent): void {
    const { rng, onEvent } = this.#options;
    if (this.#process === undefined) return;
    if (event.kind === 'syncing' || event.kind === 'synced')
      this.record({
        kind: 'sync',
        sync: { path: event.name, isComplete: event.kind === 'synced' },
      });
    this.#incarnations.getLatest()?.recordEvent(event);
    onEvent(this, event);
    if (this.#failing === undefined) return;
    const { moment, share } = this.#failing;
    const isCritical =
      moment === 'sending'
        ? (event.kind === 'send' || event.kind === 'reply') &&
          this.#storage.files.disk.hasUnsyncedData()
        : event.kind === 'synced';
    if (!isCritical || rng.float() >= share) return;
    if (this.#admit('power', `lost power (${describeEvent(event, 'after it')})`))
      this.crash({ why: describeEvent(event), losesPower: true });
  }

  #admit(kind: string, what: string, failedCall?: 'previous'): boolean {
    const text = `${this.id} ${what}`;
    return this.#options.time.admitAct({ kind, nodes: [this.id], text, failedCall });
  }

  #createContext(incarnation: IncarnationState, rng: Rng): MachineContext {
    const { time, host, conditions } = this.#options;
    const { slowParts } = this;
    const storage = this.#storage;
    return {
      slowParts,
      holds: this.holds,
      hostname: this.id,
      host,
      rng,
      files: storage.files,
      logs: storage.logCopies,
      ...createDiskDelays({ time, conditions, storage, slowParts, start: incarnation.start, rng }),
      onEvent: (event) => this.observe(event),
      onFailedCall: (failedCall) => {
        this.hasMetStorageFault = true;
        this.#storageErrors.handle(failedCall, incarnation, rng);
      },
    };
  }

  #losePower(how: string): void {
    const { time, host, rng } = this.#options;
    host.hasPower = false;
    this.hasMetStorageFault = true;
    if (this.#process === undefined) this.record({ kind: 'power', text: how });
    this.#kill(how, 'power');
    this.#clock.reboot(sampleMs(uptimeMs, rng.split(`boot ${this.#incarnations.all.length}`)));
    this.data.losePower(rng.split(`power ${this.#incarnations.all.length}`));
    time.trace?.programs?.stopped(this.id, copyFiles(this.#storage.files));
  }

  #change(description: string, act: () => void): Promise<void> {
    this.note(description);
    act();
    this.#process?.schedule();
    return Promise.resolve();
  }

  #kill(description: string, kind: MachineEventKind = 'kill'): void {
    if (this.#process === undefined) return;
    this.#process.kill();
    this.#recordEnd(description, kind);
    if (kind === 'kill')
      this.#options.time.trace?.programs?.stopped(this.id, copyFiles(this.#storage.files));
  }

  #recordGap(incarnation: IncarnationState, what: string): void {
    if (incarnation.gapsMs.has(what)) return;
    if (!this.listGaps().includes(what)) this.note(`the simulator lacks ${what}`);
    incarnation.recordGap(what);
  }

  #recordEnd(description: string, kind: MachineEventKind, end?: ProcessEnd): void {
    const incarnation = this.#incarnations.getLatest() as IncarnationState;
    this.#process = undefined;
    incarnation.recordEnd(end);
    const isOrderly = incarnation.isStopping && (end?.code === 0 || end?.code === 128 + sigterm);
    this.note(description, isOrderly ? 'kill' : kind);
    this.#options.time.markPromisesPending();
    incarnation.ended.abort();
  }
}
