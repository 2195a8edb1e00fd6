import { describe, expect, it } from 'vitest';
import { faultGroups } from '../../nemesis/catalog.ts';
import { nemeses } from '../../nemesis/index.ts';
import { systems } from '../../systems/index.ts';
import { list } from './list.ts';

describe('dtest list', () => {
  it('prints an overview that fits on one screen, and all entries as JSON', async () => {
    const { text, json } = await list();
    const lines = text.split('\n');
    expect(lines.length).toBeLessThanOrEqual(24);
    expect(lines.filter((line) => line.length > 80)).toEqual([]);
    for (const kind of Object.keys(json)) expect(text).toMatch(new RegExp(`^${kind}\\b`, 'm'));
    expect(text).toContain('existing');
    expect(json.worlds?.map(({ name }) => name)).toContain('existing');
  });

  it('prints a table of one kind, without details', async () => {
    const { text } = await list('systems');
    for (const name of Object.keys(systems)) expect(text).toContain(`\n${name}  `);
    expect(text).not.toContain('--set electionMs');
  });

  it('prints the details of a name, with structured fields in JSON', async () => {
    const { text, json } = await list('raft');
    expect(text).toContain('--set electionMs=');
    expect(json.systems).toHaveLength(1);
    expect(json.systems?.[0]?.workloads).toContain('register');
    expect(json.systems?.[0]?.settings).toContainEqual(
      expect.objectContaining({ name: 'reads', default: 'index' }),
    );
  });

  it('finds a name in every kind, unless a kind is given', async () => {
    expect(Object.keys((await list('bank')).json)).toEqual(['workloads', 'checkers']);
    expect(Object.keys((await list('checkers', 'bank')).json)).toEqual(['checkers']);
  });

  it('finds a fault by its alias, with its variants', async () => {
    const [kill] = (await list('crash')).json.faults ?? [];
    expect(kill).toMatchObject({ name: 'kill', group: 'process', aliases: ['crash'] });
    expect(kill?.variants).toContain('leader');
    expect(kill?.more.join()).toContain('kill:leader');
  });

  it.each([
    ['checkers', 'bank', '`transfer` takes'],
    ['faults', 'ambush', 'ambush:late-votes: a candidate is cut off'],
    ['workloads', 'kafka', 'The logs must be empty'],
    ['formats', 'csv', 'an empty cell is null'],
  ])('says how to use an entry of %s', async (kind, name, usage) => {
    expect((await list(kind, name)).text.replaceAll(/\s+/g, ' ')).toContain(usage);
  });

  it('lists the planted bugs of one system', async () => {
    const { bugs = [] } = (await list('bugs', 'raft')).json;
    expect(bugs).toHaveLength(systems.raft?.bugs?.length ?? -1);
  });

  it('lists every fault in exactly one group', async () => {
    expect(Object.values(faultGroups).flat().sort()).toEqual(Object.keys(nemeses).sort());
    expect((await list('faults')).text).toMatch(/^network +partition /m);
  });

  it('suggests the nearest name', async () => {
    await expect(list('rafft')).rejects.toThrow('did you mean "raft"');
    await expect(list('system')).rejects.toThrow('did you mean "systems"');
  });
});
