import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { Link } from '../../core/cluster/cluster.ts';
import type { World } from '../../core/cluster/world.ts';
import { type WitnessCluster, startWitnessCluster } from './witness-cluster.ts';
import { ask } from './witness.ts';

const links = ['n1>n2', 'n1>n3', 'n2>n1', 'n2>n3', 'n3>n1', 'n3>n2'];

/** Tests which nodes each variant affects, as observed by three programs. */
export function testVariantTargets(world: World): void {
  describe(`three programs in ${world.name}`, () => {
    let stand: WitnessCluster;
    beforeAll(async () => {
      stand = await startWitnessCluster(world, { nodes: ['n1', 'n2', 'n3'], linkFaults: true });
    });
    afterAll(() => stand[Symbol.asyncDispose]());
    const askAll = (...args: unknown[]) =>
      Promise.all(stand.cluster.nodes.map((node) => ask(node, ...args)));
    const linksThatCarried = async (word: string) => {
      const heard = (await askAll('heard')).flat();
      return links.filter((link) => heard.includes(`${word} ${link}`));
    };
    const expectOpen = async (word: string, open: readonly string[]) => {
      await askAll('tell', word);
      await expect.poll(() => linksThatCarried(word)).toEqual(open);
    };

    it('reach each other over only the links that partition:random leaves', async () => {
      const look: Parameters<WitnessCluster['under']>[1] = async ({ data }) => {
        // A new connection needs both directions.
        const cut = (data.cut as unknown as Link[]).flatMap(({ from, to }) => [
          `${from}>${to}`,
          `${to}>${from}`,
        ]);
        const open = links.filter((link) => !cut.includes(link));
        expect(open).toHaveLength(4);
        await expectOpen('first', open);
        // Once a second message has arrived, a first one that was only delayed has arrived too.
        await expectOpen('second', open);
        expect(await linksThatCarried('first')).toEqual(open);
      };
      await stand.under('partition:random', look, { intensity: 'low' });
      await expectOpen('healed', links);
    });

    it.each([
      ['kill:leader', /^down up up$/],
      ['kill:follower', /^up (up down|down up)$/],
      ['stop:majority', /^(down )*up( down)*$/],
      ['kill:all', /^down down down$/],
    ])('are up or down as expected under %s', async (variant, states) => {
      const look = async () => {
        const answers = await askAll('epoch');
        expect(answers.map((each) => (each === 'no answer' ? 'down' : 'up')).join(' ')).toMatch(
          states,
        );
      };
      await stand.under(variant, look, { leader: 'n1' });
    });
  });
}
