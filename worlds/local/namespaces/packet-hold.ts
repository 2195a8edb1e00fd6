// The kernel does not announce new listeners. Instead, it holds the first packet to a port for which a node
// has no rule (NFQUEUE), dtest updates the rules, and the packet passes through them again.
import { createInterface } from 'node:readline';
import { execa } from 'execa';
import type { Shell } from '../../links/shell.ts';
import { markedEnvironment } from '../run-mark.ts';
import { restoreNat } from './layout.ts';
import { createToolEnvironment } from './support.ts';

/** A released packet has this mark, so that it is held only once. */
const releasedMark = 1;

/**
 * Node.js has no netlink sockets. This program prints an empty line when it has bound queue 0, and then the
 * ID and the hook of each packet. It releases the packets whose IDs it reads, and exits with its input.
 * The numbers are from linux/netfilter/nfnetlink_queue.h.
 */
const queueProgram = String.raw`
$| = 1;
my ($netlink, $raw, $netfilter) = (16, 3, 12);
my ($packet, $verdict, $config) = (0x300, 0x301, 0x302);
my ($acknowledge, $bind, $copyMetadata, $failOpen, $repeat) = (4, 1, 1, 1, 4);
socket(my $queue, $netlink, $raw, $netfilter) or die;
sub request {
  my ($type, $flags, %attributes) = @_;
  my $body = join '', map { pack('SS', 4 + length $attributes{$_}, $_) . $attributes{$_} } keys %attributes;
  send($queue, pack('LSS x12', 20 + length $body, $type, 1 | $flags) . $body, 0) or die;
}
request($config, $acknowledge, 1 => pack('C x3', $bind), 2 => pack('x4 C x3', $copyMetadata),
  4 => pack('N', $failOpen), 5 => pack('N', $failOpen));
sysread($queue, my $message, 8192);
die if unpack 'x16 l', $message;
print "\n";
my $inputs = '';
vec($inputs, $_, 1) = 1 for 0, fileno $queue;
while (select(my $ready = $inputs, undef, undef, undef) > 0) {
  if (vec $ready, 0, 1) {
    sysread(STDIN, my $id, 4) or exit;
    request($verdict, 0, 2 => pack('N', $repeat) . $id, 3 => pack('N', ${releasedMark}));
  } elsif (sysread $queue, $message, 8192) {
    my ($type, $id, $hook) = unpack 'x4 S x18 N x2 C', $message;
    print "$id $hook\n" if $type == $packet;
  }
}`;

/** NF_INET_PRE_ROUTING. */
const inboundHook = 0;

export interface HoldOptions {
  /** The command prefix that enters the node's namespace. */
  readonly enter: readonly string[];
  readonly shell: Shell;
  readonly iptables: string;
  readonly mark: string;
  /** Updates the rules, and never rejects. A packet that has arrived can only be for this node. */
  readonly update: (isInbound: boolean) => Promise<void>;
}

/** Holds the packets that reach a node's chain `DTEST-HOLD`. Resolves with null if the kernel cannot. */
export async function startPacketHold(options: HoldOptions): Promise<AsyncDisposable | null> {
  const { enter, shell, iptables, mark, update } = options;
  const [file, ...args] = [...enter, 'perl', '-e', queueProgram];
  const child = execa(file, args, {
    detached: true,
    cwd: '/',
    env: { ...createToolEnvironment(), ...markedEnvironment(mark) },
    extendEnv: false,
    stderr: 'ignore',
    buffer: false,
    // Without the program, as in a kept cluster, packets bypass the queue.
    reject: false,
  });
  const stop = async (): Promise<void> => {
    child.stdin.end();
    await child;
  };
  const release = async (line: string): Promise<void> => {
    const [id = 0, hook] = line.split(' ').map(Number);
    await update(hook === inboundHook);
    const bytes = Buffer.alloc(4);
    bytes.writeUInt32BE(id);
    child.stdin.write(bytes);
  };
  const isBound = await new Promise<boolean>((resolve) => {
    createInterface(child.stdout).on('line', (line) =>
      line === '' ? resolve(true) : void release(line),
    );
    void child.then(() => resolve(false));
  });
  const rule = `-A DTEST-HOLD -m mark ! --mark ${releasedMark} -j NFQUEUE --queue-bypass`;
  const isHolding =
    isBound &&
    (await shell.run(restoreNat(iptables, [rule])).then(
      () => true,
      () => false,
    ));
  if (isHolding) return { [Symbol.asyncDispose]: stop };
  await stop();
  return null;
}
