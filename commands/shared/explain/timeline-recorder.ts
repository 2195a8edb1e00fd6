// Records the second run of a failing seed. It only observes: it draws no random number and schedules
// nothing, so the run is the same as without it.
import { StringDecoder } from 'node:string_decoder';
import { stripVTControlCharacters } from 'node:util';
import type { Link } from '../../../core/cluster/cluster.ts';
import { type MachineEvent, type TimelineEvent, fileKinds } from '../../../core/run/timeline.ts';
import { createValuePattern } from '../../../core/run/timeline.ts';
import { type MessageCollector, describeMessage } from '../../../reports/messages/collect.ts';
import { formatEventFields } from '../../../reports/messages/event-fields.ts';
import { excerptText } from '../../../reports/messages/excerpt.ts';
import type { TimelineFocus } from '../../../diagnosis/focus.ts';
import { Nearest } from '../../../reports/messages/nearest.ts';
import { type Excerpt, StreamExcerpts } from '../../../reports/messages/stream-excerpts.ts';
import { maxEventsPerSource, noteOmitted } from '../../../reports/messages/timeline.ts';
import type {
  FileCopy,
  MessageWatch,
  ProgramObserver,
  Trace,
} from '../../../worlds/simulator/trace.ts';
import { RunClock } from './run-clock.ts';

/** An event on the simulation's clock. */
interface Entry extends Omit<TimelineEvent, 'output'> {
  readonly timeNs: number;
  readonly output?: Excerpt | undefined;
  /** A message counts as lost until it is delivered. */
  kind: TimelineEvent['kind'];
  readonly order: number;
}

export class TimelineRecorder extends RunClock implements Trace, ProgramObserver {
  readonly programs: ProgramObserver = this;
  /** For each node whose process exited after a kill or a power loss, the files with which that process started. */
  readonly filesBeforeExit = new Map<string, readonly FileCopy[]>();
  readonly #filesAtStart = new Map<string, readonly FileCopy[]>();
  readonly #focusNs: number;
  readonly #excerpts: StreamExcerpts;
  readonly #collector: MessageCollector | undefined;
  /** Each has its own limit, so that a flood of one kind does not displace the others. */
  readonly #sources = {
    'messages and file calls': new Nearest<Entry>(maxEventsPerSource),
    'log lines': new Nearest<Entry>(maxEventsPerSource),
    'failed calls': new Nearest<Entry>(maxEventsPerSource),
    'events of machines': new Nearest<Entry>(maxEventsPerSource),
  };
  readonly #logs = new Map<string, { readonly decoder: StringDecoder; unfinished: string }>();
  #entries = 0;
  #messages = 0;

  /** `collector` also gets the messages and the log of a simulated protocol. */
  constructor({ atNs, key, values }: TimelineFocus, collector?: MessageCollector) {
    super();
    this.#focusNs = atNs;
    this.#excerpts = new StreamExcerpts(
      [...values, key ?? ''].filter(Boolean).map(createValuePattern),
    );
    this.#collector = collector;
  }

  override note(who: string, what: string, content: string | Uint8Array): void {
    super.note(who, what, content);
    if (typeof content !== 'string' || (what !== 'logs' && what !== 'prints')) return;
    if (what === 'logs') this.#collector?.logs(who, this.nowNs(), content);
    this.#print(who, '', `${content}\n`);
  }

  carries(from: string, to: string, message: unknown): () => void {
    const collect = this.#collector?.sends({ from, to }, this.nowNs(), message);
    const watch = this.#watch({ from, to }, '', () => {
      const { kind, fields } = describeMessage(message);
      return { text: excerptText(`${kind} ${fields}`) };
    });
    return () => {
      collect?.(this.nowNs());
      watch('delivered');
    };
  }

  send(link: Link, channel: string, bytes: Uint8Array): MessageWatch {
    return this.#watch(link, `, ${channel}, ${bytes.length} bytes`, () =>
      this.#excerpts.add(`${link.from} ${link.to} ${channel}`, bytes),
    );
  }

  record(node: string, event: MachineEvent): void {
    const { kind, text = '', content, access, damage, failedCall } = event;
    if (kind === 'log') {
      this.#print(node, text, content ?? '');
      return;
    }
    if (kind === 'exit' || kind === 'kill' || kind === 'power') this.#print(node, '', '\n');
    const files = kind === 'exit' ? this.#filesAtStart.get(node) : undefined;
    const isWanted = !this.filesBeforeExit.has(node) || this.nowNs() <= this.#focusNs;
    if (files !== undefined && isWanted) this.filesBeforeExit.set(node, files);
    const isFrequent = kind === 'close' || fileKinds.has(kind);
    const ofMachine = failedCall === undefined ? 'events of machines' : 'failed calls';
    // The fields are left out, because they are not masked. They come back when the line is read.
    this.#add(isFrequent ? 'messages and file calls' : ofMachine, () => ({
      node,
      kind,
      text: excerptText(formatEventFields(event) ?? text),
      output: content && this.#excerpts.add(`${node} ${kind} ${(access ?? damage)?.path}`, content),
    }));
  }

  stopped(node: string, files: readonly FileCopy[]): void {
    this.#filesAtStart.set(node, files);
  }

  /** Returns the events in order, on the run's clock. */
  finish(): TimelineEvent[] {
    const { originNs = 0 } = this;
    const toEvent = ({ order: _, output, ...event }: Entry): TimelineEvent => ({
      ...event,
      output: output?.text,
      timeNs: event.timeNs - originNs,
    });
    const sources = Object.entries(this.#sources);
    const entries = sources.flatMap(([, source]) => source.list());
    return [
      ...entries.sort((one, other) => one.order - other.order).map(toEvent),
      ...sources.flatMap(([name, source]) => noteOmitted(source, name, originNs)),
    ];
  }

  #add(source: SourceName, create: () => Omit<Entry, 'timeNs' | 'order'>): Entry | undefined {
    return this.#sources[source].add(this.nowNs() > this.#focusNs, () => ({
      timeNs: this.simulationNs,
      order: this.#entries++,
      ...create(),
    }));
  }

  /** `file` is empty for a process's own output. */
  #print(node: string, file: string, content: string | Uint8Array): void {
    const key = `${node} ${file}`;
    const log = this.#logs.get(key) ?? { decoder: new StringDecoder(), unfinished: '' };
    this.#logs.set(key, log);
    const lines = log.decoder.write(content).split('\n');
    lines[0] = log.unfinished + String(lines[0]);
    log.unfinished = lines.pop() ?? '';
    for (const line of lines.filter(Boolean))
      this.#add('log lines', () => ({
        node,
        kind: 'log',
        text: excerptText(file),
        output: { text: excerptText(stripVTControlCharacters(line).replaceAll('\t', '  ')) },
      }));
  }

  #watch({ from, to }: Link, details: string, describe: () => Excerpt): MessageWatch {
    const id = `m${++this.#messages}`;
    const source = 'messages and file calls';
    const sent = this.#add(source, () => ({
      node: from,
      kind: 'lost',
      id,
      text: `to ${to}${details}`,
      peer: to,
      output: describe(),
    }));
    let isExplained = false;
    return (step) => {
      if (sent === undefined) return;
      if (typeof step === 'object') {
        const text = `from ${from}, only its first ${step.firstBytes} bytes so far`;
        this.#add(source, () => ({ node: to, kind: 'part', id, text, peer: from }));
        return;
      }
      if (step === 'delivered') {
        sent.kind = 'send';
        const text = `from ${from} after ${((this.simulationNs - sent.timeNs) / 1e6).toFixed(1)} ms`;
        const { output } = sent;
        this.#add(source, () => ({ node: to, kind: 'receive', id, text, peer: from, output }));
      } else if (step !== 'discarded' && !isExplained) {
        const why =
          step === 'resent'
            ? 'has not arrived, so TCP sends it again'
            : 'waits because of an ambush';
        const text = `to ${to} ${why}`;
        this.#add(source, () => ({ node: from, kind: 'held', id, text, peer: to }));
      }
      isExplained = true;
    };
  }
}

type SourceName = 'messages and file calls' | 'log lines' | 'failed calls' | 'events of machines';
