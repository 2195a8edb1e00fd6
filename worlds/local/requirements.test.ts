import { describe, expect, it } from 'vitest';
import { heartbeats, openStage } from './testing/heartbeats.ts';

describe('a system that cannot run in this world', () => {
  it('is rejected with a remedy if its program is missing', async () => {
    await using stage = await openStage();
    const program = { name: 'no-such-program', remedy: 'Get it from your shop.' };
    const system = { ...heartbeats, launch: { ...heartbeats.launch, program } };
    await expect(stage.start({ system })).rejects.toThrow(
      'expected the program no-such-program of heartbeats on PATH, but it was not found. Get it from your shop.',
    );
  });
});
