import type { Link, Release, TrafficHold } from '../../core/cluster/cluster.ts';
import { settleAll } from '../../core/concurrent/settle-all.ts';
import { ScriptFailure } from './shell.ts';
import type { LinkEnd } from './link-end.ts';
import { queue, ruleFor } from './link-impairments.ts';

const chain = 'DTEST-HELD';

/**
 * Holds packets in the NFQUEUE program of their receiver, behind its cuts and delays. The program
 * exits with the shell, so a hold never outlives dtest.
 */
export function createTrafficHold(getEnds: () => readonly LinkEnd[]): TrafficHold {
  let prepared: Promise<void> | undefined;
  let receivers: readonly LinkEnd[] = [];
  const prepare = (): Promise<void> => (prepared ??= prepareEnds(getEnds()));
  const listInbound = <Each extends Link>({ id }: LinkEnd, links: readonly Each[]) =>
    links.flatMap((link) => {
      const sender = getEnds().find((end) => end.id === link.from);
      return link.to === id && sender !== undefined ? [{ ...link, address: sender.address }] : [];
    });
  const advanceAt = async (end: LinkEnd, releases: readonly Release[]): Promise<Link[]> => {
    const args = listInbound(end, releases).map(
      ({ address, round, isLost }) => `${address},${round},${Number(isLost)}`,
    );
    const output = await end.shell.run(
      `ask_impairer advance ${args.join(' ')} && echo "$response"`,
    );
    const senders = output.trim().split(' ');
    return getEnds()
      .filter(({ address }) => senders.includes(address))
      .map(({ id }) => ({ from: id, to: end.id }));
  };
  return {
    prepare,
    async begin(links) {
      await prepare();
      receivers = getEnds().filter((end) => listInbound(end, links).length > 0);
      await settleAll(
        receivers.map((end) => {
          const rules = listInbound(end, links).map(({ address }) =>
            ruleFor(`-s ${address}`, chain),
          );
          return end.shell.run(replaceRules(rules));
        }),
      );
      // Changing rules is slow, and nothing would be released in the meantime.
      await settleAll(receivers.map(({ shell }) => shell.run('ask_impairer hold on')));
    },
    advance: async (releases) =>
      (await settleAll(receivers.map((end) => advanceAt(end, releases)))).flat(),
    async end() {
      const script = `ask_impairer hold off && ${replaceRules([])}`;
      await settleAll(receivers.map(({ shell }) => shell.run(script)));
      receivers = [];
    },
  };
}

async function prepareEnds(ends: readonly LinkEnd[]): Promise<void> {
  // Preparing the program again would remove the rules of the current impairments.
  const startProgram = `{ declare -F ask_impairer > /dev/null || { ${queue.prepare}\n}; }`;
  const script = `${startProgram} && ${replaceRules([`-A INPUT -j ${chain}`])}`;
  try {
    await settleAll(ends.map(({ shell }) => shell.run(script)));
  } catch (cause) {
    if (!(cause instanceof ScriptFailure)) throw cause;
    throw new Error(
      'traffic cannot be held here, which needs Perl, iptables and a kernel with NFQUEUE (modprobe nfnetlink_queue)',
      { cause },
    );
  }
}

function replaceRules(rules: readonly string[]): string {
  const table = ['*mangle', `:${chain} - [0:0]`, ...rules, 'COMMIT'];
  return `$impairer_tables-restore -w --noflush << 'END'\n${table.join('\n')}\nEND`;
}
