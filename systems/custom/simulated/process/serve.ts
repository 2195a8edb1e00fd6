// The end of the channel that is inside a simulated process.
import { writeSync } from 'node:fs';
import { createLineReader } from '../../clients/line-reader.ts';
import { Channel, type Methods, messageMark } from './channel.ts';

let channel: Channel | undefined;
let unsent = '';

/** Answers the calls of dtest until the run ends. */
export function serve(methods: Methods): void {
  const opened = new Channel({ write, methods, canLend: false });
  channel = opened;
  process.stdin.on(
    'data',
    createLineReader((line) => opened.receive(line)),
  );
}

/** Calls one of the methods with which dtest has started this process. */
export function notifyDtest(method: string, ...args: readonly unknown[]): void {
  channel?.notify(method, args);
}

/** Each system call is a round trip to the simulator, so the messages of one tick share a write. */
function write(line: string): void {
  if (unsent === '') process.nextTick(flush);
  unsent += messageMark + line;
}

function flush(): void {
  const bytes = Buffer.from(unsent);
  unsent = '';
  for (let at = 0; at < bytes.length;) at += writeSync(1, bytes, at);
}
