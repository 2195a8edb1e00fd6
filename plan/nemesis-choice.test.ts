import { describe, expect, it } from 'vitest';
import type { WorldName } from '../core/cluster/cluster.ts';
import { formatNemesisChoice, parseNemesis } from './nemesis-choice.ts';

const common = {
  mode: 'safety',
  topology: { nodes: 5 },
  outside: () => null,
  impossible: () => null,
} as const;

function chosen(text: string, world: WorldName): string[] {
  const scope = { ...common, world };
  return parseNemesis(text, scope).flatMap((choice) => formatNemesisChoice(choice, scope));
}

describe('fault selection', () => {
  it('include the supported variants, and reject the others with the reason', () => {
    expect(chosen('flaky', 'sim')).toEqual(['flaky']);
    expect(chosen('flaky', 'local')).toEqual(['flaky']);
    expect(chosen('flaky:lag', 'local')).toEqual(['flaky:lag']);
    expect(() => chosen('flaky:loss', 'local')).toThrow('streams of bytes, which cannot drop');
    expect(() => chosen('upgrade', 'sim')).toThrow('needs --world');
  });

  it('have the variants of packets in local network namespaces, and drip only on request', () => {
    const scope = { ...common, world: 'local' } as const;
    const listVariants = (text: string) =>
      parseNemesis(text, { ...scope, hasPacketLinks: () => true })[0]?.variants;
    expect(listVariants('flaky:loss')).toEqual(['loss']);
    expect(listVariants('congestion')).toEqual(['delay', 'bandwidth']);
    expect(listVariants('congestion:drip')).toEqual(['drip']);
  });

  it('are unchanged in the simulator, so that `all` gives a seed the same faults', () => {
    const all = ['partition', 'kill', 'pause', 'power', 'clock', 'disk', 'flaky'];
    // Only Go programs support the last one.
    expect(chosen('all', 'sim')).toEqual([...all, 'membership', 'transfer', 'stop']);
  });

  it.each([
    ['local', 'restart flaky membership transfer congestion reset unreachable'],
    ['docker', 'restart flaky membership transfer congestion reset unreachable starve'],
    ['kubernetes', 'restart flaky congestion reset unreachable delete-pod evict'],
  ] as const)('`all` keeps its faults and their order in %s', (world, faults) => {
    expect(chosen('all', world).join(' ')).toBe(`partition kill pause ${faults}`);
  });

  it('include state-triggered faults only if they are named', () => {
    expect(chosen('power:in-the-act', 'sim')).toEqual(['power:in-the-act']);
    expect(chosen('power', 'sim')).toEqual(['power']);
    const both = chosen('power,power:in-the-act', 'sim');
    expect(both).toEqual(expect.arrayContaining(['power:one', 'power:in-the-act']));
  });
});

describe('a fault with a minus sign', () => {
  it('is left out of `all`, wherever it stands', () => {
    const others = chosen('all', 'sim').filter((name) => name !== 'power' && name !== 'disk');
    expect(chosen('all,-power, -disk', 'sim')).toEqual(others);
    expect(chosen('-power,-disk,all', 'sim')).toEqual(others);
  });

  it('may be one variant, an alias, or a fault that the world lacks', () => {
    expect(chosen('kill:one,kill:leader,-kill:leader', 'sim')).toEqual(['kill:one']);
    expect(chosen('flaky:slow,kill,-latency', 'sim')).toEqual(['kill']);
    expect(chosen('kill,-evict', 'sim')).toEqual(['kill']);
  });

  it('takes the ambush of the same name with it', () => {
    expect(chosen('ambush:power,ambush:kill,-power', 'sim')).toEqual(['ambush:kill']);
  });

  it.each([
    ['all,-powr', 'did you mean "power"'],
    ['all,-power:most', 'a variant of power'],
    ['all,-kill:one:db', 'without a role or a node'],
    ['-power', 'as in all,-power'],
    ['kill,-kill', 'use --nemesis none'],
  ])('is refused in %s', (text, message) => {
    expect(() => chosen(text, 'sim')).toThrow(message);
  });
});

describe('fault aliases', () => {
  it.each<[string, WorldName, string]>([
    ['latency', 'sim', 'flaky:slow'],
    ['latency', 'local', 'congestion:delay'],
    ['loss', 'docker', 'flaky:loss'],
    ['bandwidth', 'local', 'congestion:bandwidth'],
    ['clock-skew', 'sim', 'clock'],
    ['clock-skew:strobe', 'local', 'wall-clock:strobe'],
    ['crash', 'sim', 'kill'],
    ['crash:leader', 'sim', 'kill:leader'],
    ['cpu', 'docker', 'starve'],
    ['memory', 'local', 'limit:memory'],
  ])('%s in the %s world selects %s', (alias, world, fault) => {
    expect(chosen(alias, world)).toEqual([fault]);
  });

  it('skip a fault that the system does not support', () => {
    const [choice] = parseNemesis('clock-skew', {
      ...common,
      world: 'docker',
      impossible: (fault) => (fault === 'clock' ? 'it is an external program' : null),
    });
    expect(choice?.nemesis.name).toBe('wall-clock');
  });

  it('are rejected with the reason if no fault is available', () => {
    expect(() => chosen('bandwidth', 'sim')).toThrow(/means congestion:bandwidth, but .* --world/);
    expect(() => chosen('loss:leader', 'sim')).toThrow('expected no variant after "loss"');
  });
});

it.each([
  ['partitions', 'partition'],
  ['latent', 'latency'],
  ['packet-loss', 'loss'],
  ['delay', 'congestion:delay'],
])('the unknown fault %s gets the suggestion %s', (name, suggestion) => {
  expect(() => chosen(name, 'sim')).toThrow(`did you mean "${suggestion}"?`);
});
