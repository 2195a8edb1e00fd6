// Explains the refusal of a loop that the guest cannot preempt. guest/spin-report.c is the other end.
// cspell:ignore libjvm
import { fromName } from '../linux/abi.ts';
import type { Image } from './loader/image.ts';

const maxFrames = 12;
/** An interpreted frame, `j  Queue.take()V+3`, or a compiled one, `J 42% c1 Queue.take()V (9 bytes) @ 0x…`. */
const javaFrame = /^[jJ] +(?:\S+ +){0,4}?([^\s(]+)\(/gm;

export interface Spin {
  /** The place of the loop, with advice. */
  readonly what: string;
  /** Empty unless the program is a JVM. */
  readonly frames: readonly string[];
}

/** Describes the loop at an address. The process must not run again afterwards. */
export function describeSpin(image: Image, address: number): Spin {
  const isJvm = image.regions.some(({ file }) => fromName(file?.name ?? '') === 'libjvm.so');
  // The interpreter and the first compiler count the rounds of a loop. With this option, the thread
  // waits for the second compiler, whose code does not.
  const advice = isJvm ? 'try the option -Xbatch of java' : 'try a sleep in its loop';
  return {
    what: `a thread that spins or computes for 10 s without a system call (in ${image.locate(address)}; ${advice})`,
    frames: isJvm ? parseJavaFrames(readCrashReport(image)) : [],
  };
}

function readCrashReport(image: Image): string {
  const { channel } = image;
  let report = '';
  image.reply(0);
  for (let request = channel.read(); request?.op === 'printed'; request = channel.read())
    report += request.data.toString();
  return report;
}

/** Returns the methods of the first stack in the JVM's fatal error log, which is that of the current thread. */
function parseJavaFrames(report: string): string[] {
  const [stack = ''] = /^Native frames:.*?\n\n/ms.exec(report) ?? [];
  return [...stack.matchAll(javaFrame)].slice(0, maxFrames).map(([, method = '']) => method);
}
