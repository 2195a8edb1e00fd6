import { spawn } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { type Socket, connect, createServer } from 'node:net';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import type { Address } from '../../../core/cluster/cluster.ts';
import type { NodeId } from '../../../core/cluster/node-id.ts';
import type { Settings } from '../../../core/options/settings.ts';
import type { NodeConfig as Place } from '../../../core/system/system.ts';

/**
 * A test node: `heartbeat-node.ts '{"place":…,"settings":…}'`. It sends numbered heartbeats to
 * every peer, acknowledges those it receives, and reports its counts to clients over a line
 * protocol.
 */
export interface NodeConfig {
  readonly place: Place;
  readonly settings: Settings;
}

/** The heartbeats received from one peer. */
export interface Heard {
  readonly connections: number;
  readonly count: number;
  /** Heartbeats that were out of sequence on their connection. */
  readonly gaps: number;
}

const beatMs = 10;

const { place, settings } = JSON.parse(process.argv[2] ?? '') as NodeConfig;
const heard: Record<NodeId, Heard> = {};
const acknowledged: Record<NodeId, number> = {};

if (settings.fail === 'yes') {
  process.stderr.write('expected no setting `fail`, got yes\n');
  process.exit(3);
}
const grandchild = settings.grandchild === 'yes' ? spawn('sleep', ['1000']).pid : undefined;

const answers: Record<string, (word: string) => string> = {
  heard: () => JSON.stringify(heard),
  acknowledged: () => JSON.stringify(acknowledged),
  read: () => readFileSync(join(place.dataDir, 'value'), 'utf8'),
  write: (word) => {
    writeFileSync(join(place.dataDir, 'value'), word);
    return 'ok';
  },
  pid: () => String(process.pid),
  grandchild: () => String(grandchild),
};

listen(place.listen.client, (socket) =>
  eachLine(socket, (line) => {
    const [verb = '', word = ''] = line.split(' ');
    socket.write(`${answers[verb]?.(word) ?? `expected a verb, got ${verb}`}\n`);
  }),
);
listen(place.listen.peer, (socket) => {
  let from: NodeId | undefined;
  let last = 0;
  eachLine(socket, (line) => {
    if (from === undefined) {
      from = line;
      count(from, { connections: 1 });
      return;
    }
    const number = Number(line);
    count(from, { count: 1, gaps: number === last + 1 ? 0 : 1 });
    last = number;
    socket.write(`${number}\n`);
  });
});
for (const [id, ports] of Object.entries(place.peers)) dial(id, ports.peer);
process.stdout.write(`${place.id} is up\n`);

function count(from: NodeId, more: Partial<Heard>): void {
  const now = heard[from] ?? { connections: 0, count: 0, gaps: 0 };
  heard[from] = {
    connections: now.connections + (more.connections ?? 0),
    count: now.count + (more.count ?? 0),
    gaps: now.gaps + (more.gaps ?? 0),
  };
}

/** Sends heartbeats numbered from 1 on each connection, and reconnects when it is lost. */
function dial(id: NodeId, address: Address | undefined): void {
  if (address === undefined) throw new Error(`expected an address of ${id}`);
  const socket = connect({ ...address, noDelay: true });
  let number = 0;
  socket.write(`${place.id}\n`);
  const beat = setInterval(() => {
    if (!socket.writableNeedDrain) socket.write(`${(number += 1)}\n`);
  }, beatMs);
  eachLine(socket, () => (acknowledged[id] = (acknowledged[id] ?? 0) + 1));
  socket.once('close', () => {
    clearInterval(beat);
    setTimeout(() => dial(id, address), beatMs);
  });
}

function listen(address: Address | undefined, accept: (socket: Socket) => void): void {
  if (address === undefined) throw new Error('expected an address to listen on');
  createServer({ noDelay: true }, accept).listen(address);
}

function eachLine(socket: Socket, hear: (line: string) => void): void {
  createInterface({ input: socket })
    .on('line', hear)
    .on('error', () => socket.destroy());
}
