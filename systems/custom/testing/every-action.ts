import assert from 'node:assert/strict';
import { defineNemesis } from '../faults/define-nemesis.ts';

/** Larger than one chunk of a write, and with every byte value. */
const content = Buffer.from(Array.from({ length: 300_000 }, (_, at) => (at * 7) % 256));

/** A fault for `kv-service.ts` that uses every action on a follower, and fails unless each took effect. */
export const everyAction = defineNemesis({
  name: 'every-action',
  targets: 'one',
  uses: ['kill', 'pause', 'wipe', 'files', 'exec', 'cut', 'impair'],
  async inject({ targets: [node], nodes: [leader], cut, impair }) {
    assert(node !== undefined && leader !== undefined);
    const { files } = node;
    const evaluate = (code: string): Promise<string> => node.exec(['node', '-e', code]);
    await files.write('a b/c.bin', content);
    assert(content.equals(await files.read('a b/c.bin')));
    const size = `fs.statSync(process.env.DATA_DIR + '/a b/c.bin').size`;
    assert.equal(await evaluate(`process.stdout.write(String(${size}))`), '300000');
    await assert.rejects(evaluate('console.error("refused"); process.exit(3)'), /refused/);
    await assert.rejects(files.read('../node.log'), /inside the data directory/);
    await evaluate(`fs.symlinkSync('..', process.env.DATA_DIR + '/up')`);
    await assert.rejects(files.write('up/escaped', ''), /no link/);

    await node.pause();
    await files.save('early');
    await node.resume();
    await files.remove('a b');
    await assert.rejects(files.read('a b/c.bin'), /No such file/);
    await files.write('later', '');
    await node.wipe();
    assert.deepEqual(await files.list(), []);
    await assert.rejects(files.restore('other'), /saved copy named "other"/);
    await files.restore('early');
    assert.deepEqual(
      (await files.list()).filter((path) => path !== 'log.jsonl'),
      ['a b/c.bin'],
    );
    await files.remove('up');
    await node.start();
    await node.waitUntilReady();

    await impair([{ from: node, to: leader }], { delayMs: 300 });
    const startMs = performance.now();
    await node.request('GET /kv/other');
    assert(performance.now() - startMs >= 300);
    await cut([{ from: node, to: leader }]);
    await assert.rejects(node.request('GET /kv/other'), /504/);
    await node.kill();
  },
});
