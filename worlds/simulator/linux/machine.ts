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
import type { Conditions, FileSystemRules } from '../../../core/simulation/conditions.ts';
import type {
  Incarnation,
  LogChunk,
  Monitored,
  NodeExit,
} from '../../../core/cluster/incarnation.ts';
import type { NodeId } from '../../../core/cluster/node-id.ts';
import { NodeStart, type StartKind, getNextStartKind } from '../../../core/cluster/node-start.ts';
import {
  type DataDirectory,
  type Stoppable,
  stopGraceMs,
} from '../../../core/cluster/real-node.ts';
import type { Rng } from '../../../core/math/rng.ts';
import type { VirtualNetwork } from '../../../core/simulation/virtual-network.ts';
import { sampleMs } from '../conditions.ts';
import { type LocalClock, createMachineClock } from '../local-clock.ts';
import type { Simulation } from '../virtual-time.ts';
import type { MachineContext } from './calls/context.ts';
import { Disk } from './disk/disk.ts';
import type { ContentStore } from './files/content.ts';
import { FileSystem } from './files/file-system.ts';
import { type Installation, virtualPaths } from './files/initial-files.ts';
import { LogCopies } from './files/log-copies.ts';
import type { Guest, Invocation, Program } from './guest.ts';
import type { Launcher } from './launcher.ts';
import type { IpHost } from './network/ip.ts';
import { NodeLog } from './node-log.ts';
import { type NodeEvent, describeEvent } from './node-event.ts';
import { createStalls } from './stalls.ts';
import { SlowParts } from './slow-parts.ts';
import { DataFiles } from './disk/data-files.ts';
import { flipBit, wipeFiles } from './disk/damage.ts';
import { type ThreadStack, groupStacks } from '../../../core/simulation/stacks.ts';
import type { MachineEventKind } from '../../../core/run/timeline.ts';
import type { Debugger, RecordEvent } from '../trace.ts';
import { copyFiles } from './files/snapshot.ts';
import type { Damage } from './disk/describe-damage.ts';

export interface LinuxMachineOptions extends Pick<Node, 'id' | 'addresses'> {
  readonly time: Simulation;
  readonly conditions: Conditions;
  readonly rng: Rng;
  readonly host: IpHost;
  readonly guest: Guest;
  readonly store: ContentStore;
  readonly installation: Pick<Installation, 'cwd' | 'hosts'>;
  readonly fileSystem: FileSystemRules;
  readonly virtualNetwork: VirtualNetwork;
  /** Patterns of the files to which the program logs. */
  readonly logFiles: readonly string[];
  /** Whether any of the files that the program has written holds data. */
  readonly includesData: (paths: readonly string[]) => boolean;
  readonly launcher: Launcher;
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

/** One process of the machine. */
interface Life {
  readonly start: NodeStart;
  readonly startedMs: number;
  readonly logPosition: number;
  readonly ended: AbortController;
  /** When it first met each gap of the simulator. */
  readonly gapsMs: Map<string, number>;
  readonly childCrashes: { readonly atMs: number; readonly exit: NodeExit }[];
  isStopping?: true;
  endedMs?: number;
  /** How it ended, unless it was killed. */
  exit?: NodeExit;
}

/** Programs seed themselves from the clock, so nodes that started in one instant would act alike. */
const bootMs = [1, 20] as const;
/** The monotonic clock of a machine whose power is back. */
const uptimeMs = [5000, 30_000] as const;
const sigterm = 15;
/** A supervisor may restart a child that crashes at once for the whole run. */
const maxChildCrashes = 20;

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
  hasMetStorageFault = false;
  readonly #damageRng: Rng;
  readonly #files: FileSystem;
  readonly #logCopies: LogCopies;
  readonly #options: LinuxMachineOptions;
  readonly #clock: LocalClock;
  readonly #log: NodeLog;
  /** Absent unless the run is recorded. */
  readonly #record: RecordEvent | undefined;
  readonly #lives: Life[] = [];
  #process: Program | undefined;
  #suspended: Program | undefined;
  #wallAheadMs = 0;
  #diskTally = { failedCalls: 0, slowCalls: 0 };
  /** Undefined until the first wipe. */
  #livesBeforeWipe: number | undefined;
  #failing: { readonly moment: PowerMoment; readonly share: number } | undefined;
  /** The latest message that the process has yet to handle. */
  #received: NodeEvent | undefined;

  constructor(options: LinuxMachineOptions) {
    const { id, time, conditions, rng, store } = options;
    this.id = id;
    this.addresses = options.addresses;
    this.virtualNetwork = options.virtualNetwork;
    this.#options = options;
    this.#clock = createMachineClock(time, conditions.clocks, rng);
    this.slowParts = new SlowParts(time, rng.split('slow parts'));
    this.#damageRng = rng.split('damage');
    this.#log = new NodeLog(time);
    const observer = time.trace?.programs;
    this.#record = observer && ((...event) => observer.record(id, ...event));
    this.#logCopies = new LogCopies(
      time,
      [...options.logFiles, virtualPaths.assertions],
      this.#record,
    );
    this.#files = new FileSystem({
      store,
      disk: new Disk(time, options.fileSystem),
      getWallMs: () => this.#clock.nowMs() + this.#getWallOffsetMs(),
      onChange: (name) => this.observe({ kind: 'file', name }),
    });
    this.data = new DataFiles(this.#files, options.includesData);
    this.#installFiles();
    this.#files.disk.record = this.#record;
    this.#files.disk.onDamage = (damage) => this.#noteDamage(damage);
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
    const rng = this.#options.rng.split(`life ${this.#lives.length}`);
    const start = new NodeStart(getNextStartKind(this.#lives, this.#livesBeforeWipe), () =>
      this.#nowMs(),
    );
    this.note('started', 'start');
    const life: Life = {
      start,
      startedMs: this.#nowMs(),
      logPosition: this.#log.getPosition(),
      ended: new AbortController(),
      gapsMs: new Map(),
      childCrashes: [],
    };
    this.#lives.push(life);
    this.#process = guest.start({
      time,
      launcher,
      machine: this.#createContext(start, rng),
      ...prepareStart(start.kind, this.#files),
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
        this.#record?.('log', '', bytes);
      },
      onGap: (what) => this.#recordGap(life, what),
      onChildCrash: (code) => {
        if (life.childCrashes.length < maxChildCrashes)
          life.childCrashes.push({ atMs: this.#nowMs(), exit: this.#describeExit(life, code) });
      },
      onExit: (code) => this.#recordEnd(`exited with code ${code}`, 'exit', code),
    });
    this.observe({ kind: 'start', name: '' });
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
    if (process === undefined || this.#lives.at(-1)?.isStopping) return;
    process.halt();
    this.#options.time.soon(() => {
      if (this.#process !== process) return;
      if (losesPower) this.#losePower(`lost power (${why})`);
      else this.#kill(`killed (${why})`);
      this.boot();
      if (staysDown) this.suspend('it stays down for a while');
    });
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
    this.#files.disk.fault = fault;
    return Promise.resolve();
  }

  takeDiskTally(): DiskTally {
    const tally = this.#diskTally;
    this.#diskTally = { failedCalls: 0, slowCalls: 0 };
    return tally;
  }

  flipBit(): Promise<boolean> {
    this.hasMetStorageFault = true;
    const isData = (path: string): boolean => this.#options.includesData([path]);
    return Promise.resolve(flipBit(this.#files, isData, this.#damageRng));
  }

  wipeDisk(): Promise<void> {
    this.note('its data was wiped');
    this.hasMetStorageFault = true;
    this.#livesBeforeWipe = this.#lives.length;
    this.#logCopies.watchRenamed(this.#files.root);
    wipeFiles(this.#files);
    this.#installFiles();
    return Promise.resolve();
  }

  /** Reports an event. A message counts as received after the turn that can read it. */
  observe(event: NodeEvent): void {
    if (event.kind === 'receive') this.#received = event;
    else this.#emit(event);
  }

  async stop(): Promise<boolean> {
    const life = this.#lives.at(-1);
    if (life === undefined || this.#process === undefined) return true;
    life.isStopping = true;
    this.note('sent SIGTERM');
    this.#process.signal(sigterm);
    await this.#options.time.clock.sleep(stopGraceMs, life.ended.signal);
    if (life.endedMs !== undefined) return true;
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

  getStart(): NodeStart | undefined {
    return this.#lives.at(-1)?.start;
  }

  /** Returns how the latest process ended, unless it was killed. */
  getExit(): NodeExit | undefined {
    return this.#lives.at(-1)?.exit;
  }

  incarnations(): Promise<readonly Incarnation[]> {
    const nowMs = this.#nowMs();
    return Promise.resolve(
      this.#lives.map(({ start: { respondedMs }, startedMs, endedMs, exit, ...life }) => ({
        startedAgoMs: nowMs - startedMs,
        ...(respondedMs === undefined ? {} : { respondedAgoMs: nowMs - respondedMs }),
        ...(endedMs === undefined ? {} : { endedAgoMs: nowMs - endedMs }),
        ...(exit && (life.isStopping ? { exitAfterStop: exit } : { exit })),
        childCrashes: life.childCrashes.map((each) => ({
          agoMs: nowMs - each.atMs,
          exit: each.exit,
        })),
        gaps: [...life.gapsMs].map(([what, atMs]) => ({ what, agoMs: nowMs - atMs })),
      })),
    );
  }

  /** Lists what any of its processes has asked the simulator for in vain. */
  listGaps(): string[] {
    return [...new Set(this.#lives.flatMap(({ gapsMs }) => [...gapsMs.keys()]))];
  }

  note(message: string, kind: MachineEventKind = 'machine'): void {
    this.#log.note(message);
    this.#record?.(kind, message);
  }

  dumpStacks(): Promise<readonly ThreadStack[]> {
    const stacks = this.#process?.dumpStacks?.() ?? [];
    for (const { count, description } of groupStacks(stacks))
      this.note(`${count} × ${description}`, 'stack');
    return Promise.resolve(stacks);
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
    yield* this.#logCopies.read(this.#files.root);
  }

  #installFiles(): void {
    const { guest, installation } = this.#options;
    guest.install(this.#files, { ...installation, hostname: this.id });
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
      this.#record?.('sync', describeEvent(event, '').trimStart());
    onEvent(this, event);
    if (this.#failing === undefined) return;
    const { moment, share } = this.#failing;
    const isCritical =
      moment === 'sending'
        ? (event.kind === 'send' || event.kind === 'reply') && this.#files.disk.hasUnsyncedData()
        : event.kind === 'synced';
    if (isCritical && rng.float() < share)
      this.crash({ why: describeEvent(event), losesPower: true });
  }

  #createContext(start: NodeStart, rng: Rng): MachineContext {
    const { time, host, conditions } = this.#options;
    const { slowParts } = this;
    const drawStallMs = createStalls(time, conditions.goroutines, rng.split('stalls'));
    return {
      slowParts,
      hostname: this.id,
      host,
      rng,
      files: this.#files,
      logs: this.#logCopies,
      drawSyncMs: () => {
        const { slowMs } = this.#files.disk.fault;
        if (slowMs > 0) this.#diskTally.slowCalls++;
        return sampleMs(conditions.disk.syncMs, rng) + slowMs + slowParts.drawHoldMs('sync');
      },
      drawStallMs: (change) =>
        (slowParts.isCalm ? 0 : drawStallMs(change)) + slowParts.drawHoldMs('file'),
      onEvent: (event) => this.observe(event),
      onFailedCall: (description) => {
        if (start.failedCall === undefined) this.note(`injected error: ${description}`);
        start.failedCall = description;
        this.hasMetStorageFault = true;
        this.#diskTally.failedCalls++;
      },
    };
  }

  #losePower(how: string): void {
    const { time, host, rng } = this.#options;
    host.hasPower = false;
    this.hasMetStorageFault = true;
    if (this.#process === undefined) this.#record?.('power', how);
    this.#kill(how, 'power');
    this.#clock.reboot(sampleMs(uptimeMs, rng.split(`boot ${this.#lives.length}`)));
    this.data.losePower(rng.split(`power ${this.#lives.length}`));
    time.trace?.programs?.stopped(this.id, copyFiles(this.#files));
  }

  #noteDamage({ lost, ...damage }: Damage): void {
    const { cause, description, needsPosix } = damage;
    const text = `${description}${needsPosix ? ', as only POSIX allows' : ''}`;
    this.data.damages.push(damage);
    this.#log.note(cause === 'power loss' ? `after the power loss, ${text}` : text);
    this.#record?.(
      'damage',
      text,
      lost.length === 0 ? undefined : Buffer.concat(lost.map(({ bytes }) => bytes)),
      damage,
    );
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
      this.#options.time.trace?.programs?.stopped(this.id, copyFiles(this.#files));
  }

  #recordGap({ gapsMs }: Life, what: string): void {
    if (gapsMs.has(what)) return;
    if (!this.listGaps().includes(what)) this.note(`the simulator lacks ${what}`);
    gapsMs.set(what, this.#nowMs());
  }

  #describeExit({ logPosition, start: { failedCall } }: Life, code: number): NodeExit {
    return { code, signal: null, log: this.#log.getTail(logPosition), failedCall };
  }

  #recordEnd(description: string, kind: MachineEventKind, code?: number): void {
    const life = this.#lives.at(-1) as Life;
    this.#process = undefined;
    life.endedMs = this.#nowMs();
    if (code !== undefined) life.exit = this.#describeExit(life, code);
    const isOrderly = life.isStopping === true && (code === 0 || code === 128 + sigterm);
    this.note(description, isOrderly ? 'kill' : kind);
    this.#options.time.markPromisesPending();
    life.ended.abort();
  }

  #nowMs(): number {
    return this.#options.time.nowNs() / 1e6;
  }
}
