import { describe, expect, it } from 'vitest';
import { expectGenerated } from '../scripts/docs/testing/expect-generated.ts';
import { commands } from './commands.ts';
import { inProcess } from './testing/in-process.ts';
import { formatCliReference } from './testing/reference.ts';

it('docs/reference/cli.md matches the commands (npm run docs rewrites it)', () =>
  expectGenerated('docs/reference/cli.md', formatCliReference()));

describe('--help', () => {
  const showHelp = async (command: string, ...topic: string[]): Promise<string> =>
    (await inProcess(import.meta.dirname, [command, '--help', ...topic])).stdout;

  it.each(Object.keys(commands))(
    'of %s names every value and groups all flags or none',
    async (name) => {
      const help = await showHelp(name, 'all');
      expect(help).not.toMatch(/=<(value|option)>|GLOBAL/);
      expect(/^FLAGS$/m.test(help)).toBe(!/^\w+ FLAGS$/m.test(help));
    },
  );

  it.each(Object.entries(commands))(
    'of %s has examples on one screen, and every flag with all',
    async (name, command) => {
      const short = await showHelp(name);
      expect(short.split('\n').length).toBeLessThan(36);
      expect(short).toMatch(/^EXAMPLES$/m);
      const all = await showHelp(name, 'all');
      if (all !== short) expect(short).toContain(`dtest ${name} --help all`);
      const flags: Record<string, { hidden?: boolean }> = { json: {}, ...command.flags };
      const visible = Object.keys(flags).filter((flag) => flags[flag]?.hidden !== true);
      for (const flag of visible)
        if (flag !== 'json') expect(all.replaceAll('[no-]', '')).toContain(`--${flag}`);
      const common = 'commonFlags' in command ? Object.keys(command.commonFlags) : [];
      expect(visible).toEqual(expect.arrayContaining(common));
    },
  );

  it('of run shows the common flags on one screen, and the others on request', async () => {
    const [common, checker] = [await showHelp('run'), await showHelp('run', 'checker')];
    expect(common.split('\n').length).toBeLessThan(36);
    expect(common).toContain('--nemesis=FAULTS');
    expect(common).not.toContain('--lease');
    expect(checker).toContain('--lease');
    expect(checker).not.toContain('--nemesis=');
  });

  it('of run groups the flags by topic', async () => {
    const help = await showHelp('run', 'all');
    const topics = help.match(/^\w+(?= FLAGS$)/gm)?.join(' ');
    expect(topics).toBe('SYSTEM WORKLOAD FAULT SIMULATION CHECKER EXECUTION OUTPUT');
    expect(help).toContain('--time=DURATION');
  });
});
