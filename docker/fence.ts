// Keeps the containers of an isolated cluster from reaching anything but each other. An internal network is
// not enough: its containers can connect to the machine's own listeners, and it can publish no port.
import { settleAll } from '../core/concurrent/settle-all.ts';
import { messageOf } from '../core/message-of.ts';
import type { LinkEnd } from '../worlds/links/link-end.ts';

/** Must be called before any program runs in the network namespace of one of the holders. */
export async function raiseFence(holders: readonly LinkEnd[]): Promise<void> {
  const toPeers = holders.map(({ address }) => `-A OUTPUT -d ${address} -j ACCEPT`);
  // A kernel may lack the tables of IPv6. That is safe only if no interface but loopback has such an address.
  const script = `{ ${createRestoreScript('iptables', toPeers)}; } && { ${createRestoreScript('ip6tables', [])} || [ -z "$(ip -6 address show | grep -v ' ::1/' | grep inet6)" ]; }`;
  // A shell opens again if a fault needs it.
  const apply = ({ shell }: LinkEnd): Promise<string> =>
    shell.run(script).finally(() => shell.close());
  await settleAll(holders.map(apply)).catch((error: unknown) => {
    throw new Error(
      `Expected iptables to keep generated requests within the cluster, but it failed: ${messageOf(error)}. Use --world local or --world sim.`,
      { cause: error },
    );
  });
}

function createRestoreScript(program: string, exceptions: readonly string[]): string {
  const rules = [
    '*filter',
    '-A OUTPUT -o lo -j ACCEPT',
    ...exceptions,
    // These packets answer dtest, and open no connection.
    '-A OUTPUT -p tcp -m tcp ! --syn -j ACCEPT',
    // If the packet were dropped, a service that calls a web hook would wait for minutes.
    '-A OUTPUT -j REJECT',
    'COMMIT',
  ];
  return ['nft', 'legacy']
    .map(
      (variant) =>
        `printf '%s\\n' '${rules.join("' '")}' | ${program}-${variant}-restore -w --noflush`,
    )
    .join(' || ');
}
