import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { createNetwork } from './create-network.ts';
import { connectEngine } from './engine.ts';
import { ensureImages } from './images/index.ts';
import { toLabels, resourceName } from './labels.ts';
import {
  type ImpairmentMechanism,
  impairmentMechanisms,
  formatNetemArgs,
} from '../worlds/links/link-impairments.ts';
import { mechanisms } from '../worlds/links/link-rules.ts';
import { createPacketNetwork } from '../worlds/links/packet-network.ts';
import { type Holder, startHolder } from './node-containers.ts';
import { listResources, removeAll } from './remove.ts';
import { assignAddresses } from './subnets.ts';
import { freshRunId } from './testing/leftovers.ts';

const engine = await connectEngine();
const { docker, streams } = engine;
const nodes = ['n1', 'n2', 'n3'];

describe('holders without a system', () => {
  let holders: Holder[];
  let cluster: string;
  beforeEach(async () => {
    cluster = freshRunId();
    const { helper } = await ensureImages(streams, { kind: 'bundled' }, () => undefined);
    const labels = toLabels({ runId: cluster, owner: 'test', cluster, keep: false });
    const network = resourceName(cluster);
    const addresses = assignAddresses(
      await createNetwork(docker, { name: network, labels }),
      nodes,
    );
    const start = (id: string) =>
      startHolder(engine, {
        id,
        name: resourceName(cluster, id),
        labels,
        network,
        address: addresses.get(id)!,
        ports: [{ name: 'client', port: 7000, reachedBy: 'clients' }],
        reach: { kind: 'address' },
        helperImage: helper.reference,
      });
    holders = await Promise.all(nodes.map(start));
  });
  afterEach(async () => {
    for (const holder of holders) holder.shell.close();
    await removeAll(() => listResources(docker, cluster));
  });

  const holder = (id: string) => holders.find((each) => each.id === id)!;
  const inHolder = (id: string, script: string) => holder(id).shell.run(script);

  it('route packets through traffic classes for netem', async () => {
    const [netem] = impairmentMechanisms;
    // Everything except netem itself, which the kernel may lack.
    const withoutNetem = (script: string) =>
      script.replaceAll(/netem limit.*?( &&|$)/gm, 'pfifo$1');
    const impairments = [
      { ...netem!, prepare: 'true', apply: (peers: never[]) => withoutNetem(netem!.apply(peers)) },
    ] as ImpairmentMechanism[];
    const network = createPacketNetwork(holders, { impairments });
    const impaired = { from: 'n1', to: 'n3', loss: 0, duplication: 0, slowMs: 0, delayMs: 10 };
    expect(await network.impair([impaired])).toMatchObject({ probes: 6, mechanism: 'netem' });
    expect(await network.countImpairments?.()).toEqual({ delayed: 0, lost: 0 });
    await inHolder('n1', `echo x > /dev/udp/${holder('n3').address}/9`);
    expect((await network.countImpairments?.())?.delayed).toBeGreaterThan(0);
    await network.impair([]);
    expect(await inHolder('n1', 'tc qdisc show dev eth0')).not.toContain('htb');
  });

  it('refuse in advance what only NFQUEUE can do, if the kernel has only netem', async () => {
    const impairments = [{ ...impairmentMechanisms[0]!, prepare: 'true' }];
    const network = createPacketNetwork(holders, { impairments });
    const lossy = { from: 'n1', to: 'n3', loss: 0.5, duplication: 0, slowMs: 0 };
    await network.assertCanImpair?.([lossy]);
    await expect(network.assertCanImpair?.([{ ...lossy, duplication: 0.5 }])).rejects.toThrow(
      /supports only netem.*NFQUEUE/,
    );
  });

  it('let probes bypass a full netem queue, which holds at most 2 s of traffic', async () => {
    const [netem] = impairmentMechanisms;
    // A queue without room stands in for netem, which the kernel may lack.
    const apply = (peers: never[]) => {
      const script = netem!.apply(peers);
      if (peers.length > 0) expect(script).toContain('netem limit 8 ');
      return script.replaceAll(/netem limit.*?( &&|$)/gm, 'pfifo limit 0$1');
    };
    const impairments = [{ ...netem!, prepare: 'true', apply }] as ImpairmentMechanism[];
    const network = createPacketNetwork(holders, { impairments });
    const link = { from: 'n1', to: 'n3' };
    await network.impair([{ ...link, loss: 0, duplication: 0, slowMs: 0, bytesPerSecond: 6000 }]);
    await inHolder('n1', `echo x > /dev/udp/${holder('n3').address}/9`);
    expect((await network.countImpairments?.())?.lost).toBeGreaterThan(0);
    expect(await network.apply({ cut: [link] })).toMatchObject({ probes: 6 });
  });

  it('format impairments as valid netem arguments', async () => {
    const impairments = { loss: 0.1, duplication: 0, slowMs: 20, delayMs: 5, correlation: 0.25 };
    const words = formatNetemArgs({ ...impairments, corruption: 0.01, bytesPerSecond: 1000 });
    const output = await inHolder('n1', `tc qdisc add dev lo root netem ${words} || true`);
    // Either it works, or the only error is that the kernel lacks netem.
    expect(output.trim()).toMatch(/^(Error: Specified qdisc kind is unknown\.)?$/);
  });

  it.each(mechanisms)(
    'cut peer and client links with $name, and count the drops',
    async (mechanism) => {
      const network = createPacketNetwork(holders, { cuts: [mechanism] });
      const cut = [
        { from: 'n1', to: 'n2' },
        { from: 'n3', to: 'n1' },
      ];
      expect(await network.apply({ cut })).toMatchObject({ probes: 6, mechanism: mechanism.name });
      await inHolder('n1', `echo x > /dev/udp/${holder('n2').address}/9`);
      await inHolder('n2', `echo x > /dev/udp/${holder('n1').address}/9`);
      expect(await network.dropped()).toBeGreaterThanOrEqual(1);
      const dropped = await network.dropped();
      await network.apply({ cut: [] });
      await inHolder('n1', `echo x > /dev/udp/${holder('n2').address}/9`);
      expect(await network.dropped()).toBe(dropped);
      expect(await network.cutClients(['n1'])).toMatchObject({ probes: 6 });
      expect(await network.dropped()).toBeGreaterThan(dropped);
      await network.cutClients([]);
    },
  );

  it.each(mechanisms)('count packets by link, without probes, with $name', async (mechanism) => {
    const network = createPacketNetwork(holders, { cuts: [mechanism] });
    const [n1, n2] = holders;
    const send = () => n1!.shell.run(`echo hello > /dev/udp/${n2!.address}/9`);
    await network.apply({ cut: [{ from: 'n1', to: 'n2' }] });
    await send();
    await send();
    await network.apply({ cut: [] });
    await send();
    expect(await network.traffic?.()).toContainEqual({
      from: 'n1',
      to: 'n2',
      delivered: 1,
      blocked: 2,
    });
  });

  it('fall back to the next mechanism if the kernel lacks one', async () => {
    const [nft, ...others] = mechanisms;
    const absent = { ...nft!, name: 'absent', prepare: 'nft add table nonsense dtest' };
    const network = createPacketNetwork(holders, { cuts: [absent, ...others] });
    expect(await network.apply({ cut: [] })).toMatchObject({ mechanism: 'iptables' });
  });

  it('report the error of each mechanism if none works', async () => {
    const absent = { ...mechanisms[0]!, name: 'absent', prepare: 'no-such-tool' };
    const network = createPacketNetwork(holders, { cuts: [absent] });
    await expect(network.apply({ cut: [] })).rejects.toThrow(/absent: .*no-such-tool.*not found/s);
  });

  it('are not reported healthy while a foreign rule cuts a link, and name that link', async () => {
    const network = createPacketNetwork(holders);
    await network.apply({ cut: [] });
    const rule = `ip saddr ${holder('n1').address} drop`;
    await inHolder(
      'n3',
      `nft add table ip other
       nft add chain ip other in '{ type filter hook input priority 0; }'
       nft add rule ip other in ${rule}`,
    );
    await expect(network.apply({ cut: [] })).rejects.toThrow(/saw none on n1→n3 \(healthy\)\./);
    await inHolder('n3', 'nft delete table ip other');
    expect(await network.apply({ cut: [] })).toMatchObject({ probes: 6 });
  });

  it('report a missing holder', async () => {
    const network = createPacketNetwork(holders);
    await network.apply({ cut: [] });
    await holder('n2').container.kill();
    await expect(network.apply({ cut: [] })).rejects.toThrow('n2');
  });

  it('reopen their shells after a lost connection', async () => {
    const network = createPacketNetwork(holders);
    await network.apply({ cut: [] });
    // This kills the shell, which is the parent of the command.
    await expect(inHolder('n1', 'kill -9 $$')).rejects.toThrow('ended');
    expect(await network.apply({ cut: [] })).toMatchObject({ probes: 6 });
  });
});
