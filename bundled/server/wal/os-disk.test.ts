import { mkdtempSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import type { Disk } from './disk.ts';
import { openOsDisk } from './os-disk.ts';
import { type Wal, openWal } from './wal.ts';

let root: string;
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'dtest-disk-'));
});
afterEach(() => {
  rmSync(root, { recursive: true });
});

async function contentOf(disk: Disk, name: string, fromOffset?: number): Promise<string> {
  let content = '';
  for await (const chunk of disk.read(name, fromOffset)) content += Buffer.from(chunk).toString();
  return content;
}

describe('the operating system’s disk', () => {
  it('creates its directory, and keeps content across renames', async () => {
    const disk = await openOsDisk(join(root, 'some/new/directory'));
    const file = await disk.create('a');
    await file.append(Buffer.from('hello '));
    await file.append(Buffer.from('world'));
    await file.truncate(9);
    await file.append(Buffer.from('!'));
    await file.sync();
    await file.close();
    await disk.rename('a', 'b');
    await disk.syncDirectory();
    expect(await disk.list()).toEqual(['b']);
    expect(await contentOf(disk, 'b')).toBe('hello wor!');
    expect(await contentOf(disk, 'b', 6)).toBe('wor!');
    const again = await disk.open('b');
    await again.append(Buffer.from('?'));
    await again.close();
    expect(await contentOf(disk, 'b')).toBe('hello wor!?');
    await disk.remove('b');
    expect(await disk.list()).toEqual([]);
  });

  it('leaves only zeros after the appended data, and none in a closed file', async () => {
    const disk = await openOsDisk(root);
    const file = await disk.create('a');
    const texts = Array.from({ length: 300 }, (_, at) =>
      `record ${at} `.repeat(10 + 10 * (at % 9)),
    );
    let content = '';
    for (const text of texts) {
      await file.append(Buffer.from(text));
      content += text;
    }
    const found = await contentOf(disk, 'a');
    expect(found.startsWith(content)).toBe(true);
    expect(found.slice(content.length)).toMatch(/^\0+$/);
    await file.append(Buffer.alloc(1 << 20, 'x'));
    await file.close();
    expect(await contentOf(disk, 'a')).toBe(content + 'x'.repeat(1 << 20));
  });

  it.each([
    [0, 128 << 10],
    [1 << 20, 512 << 10],
    [3 << 20, 1 << 20],
  ])('extends a file of %i bytes by %i', async (size, extension) => {
    const file = await (await openOsDisk(root)).create('a');
    await file.append(Buffer.alloc(size, 'x'));
    await file.append(Buffer.from('y'));
    expect(statSync(join(root, 'a')).size).toBe(size + extension);
    await file.close();
  });

  it('recovers the log of a killed process', async () => {
    const open = async () =>
      openWal({
        disk: await openOsDisk(join(root, 'wal')),
        segmentBytes: 1e6,
        onDurable: () => undefined,
        onFailure: (failure) => expect.unreachable(failure.message),
      });
    const lives: Wal[] = [];
    for (let life = 0; life < 4; life++) {
      const { wal, durable, notes } = await open();
      lives.push(wal);
      expect([durable.records.length, notes]).toEqual([life, []]);
      wal.persist([`life ${life}`]);
      while (wal.stats().persists < 1) await new Promise((resolve) => setImmediate(resolve));
    }
    // A killed process would not close the log, but this one must release its file handles.
    await Promise.all(lives.map((wal) => wal.close()));
  });

  it('rejects creating an existing file and opening a missing one', async () => {
    const disk = await openOsDisk(root);
    await (await disk.create('a')).close();
    await expect(disk.create('a')).rejects.toThrow(/EEXIST/);
    await expect(disk.open('b')).rejects.toThrow(/ENOENT/);
  });

  it('preserves a log across reopening, rotation and compaction', async () => {
    const expected: unknown[] = [];
    for (let life = 0; life < 5; life++) {
      const opened = await openWal({
        disk: await openOsDisk(join(root, 'wal')),
        segmentBytes: 2000,
        onDurable: () => undefined,
        onFailure: (failure) => expect.unreachable(failure.message),
      });
      expect(opened.durable.records).toEqual(expected);
      if (life === 3) {
        opened.wal.compact('all before', []);
        expected.length = 0;
      }
      for (let at = 0; at < 100; at++) {
        const record = { life, at };
        expected.push(record);
        opened.wal.persist([record]);
        if (at % 7 === 0) await new Promise((resolve) => setImmediate(resolve));
      }
      await opened.wal.close();
    }
  });
});
