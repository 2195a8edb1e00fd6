import { describe, expect, it } from 'vitest';
import { fraction, onOrOff, oneOf, integerSetting } from './setting-kinds.ts';
import { defaultOf, formatDefault, readSettings, withDefaults } from './settings.ts';

const electionMs = integerSetting('electionMs', { summary: '', default: 300 });
const spreadMs = integerSetting('spreadMs', {
  summary: '',
  default: { setting: 'electionMs', times: 2 },
  least: 0,
});
const specs = [
  electionMs,
  spreadMs,
  oneOf('reads', { summary: '', values: ['index', 'local'], default: 'index' }),
  onOrOff('preVote', { summary: '', default: 'on' }),
  fraction('drift', { summary: '', default: 0.1 }),
] as const;

describe('settings', () => {
  it('take their defaults if they are not set', () => {
    expect(withDefaults(specs, { reads: 'local' })).toEqual({
      electionMs: '300',
      spreadMs: '600',
      reads: 'local',
      preVote: 'on',
      drift: '0.1',
    });
  });

  it('that derive from another setting do so unless they are set', () => {
    expect(withDefaults(specs, { electionMs: '900' }).spreadMs).toBe('1800');
    expect(withDefaults(specs, { electionMs: '900', spreadMs: '0' }).spreadMs).toBe('0');
    expect(defaultOf(spreadMs, { electionMs: '50' })).toBe('100');
    expect([electionMs, spreadMs].map(formatDefault)).toEqual(['300', '2 × electionMs']);
  });

  it('are parsed, and unrelated ones are ignored', () => {
    const given = { preVote: 'off', drift: '0', bug: 'any' };
    expect(readSettings(specs, given)).toEqual({
      electionMs: 300,
      spreadMs: 600,
      reads: 'index',
      preVote: false,
      drift: 0,
    });
  });

  it.each([
    [{ electionMs: '0' }, 'electionMs to be an integer from 1 to 999999999, got "0"'],
    [{ electionMs: '1e3' }, 'electionMs to be an integer'],
    [{ spreadMs: '-1' }, 'spreadMs to be an integer from 0'],
    [{ reads: 'stale' }, 'reads to be one of index, local, got "stale"'],
    [{ preVote: 'yes' }, 'preVote to be one of on, off, got "yes"'],
    [{ drift: '' }, 'drift to be a number from 0 to 1, got ""'],
  ])('that are malformed are rejected with the expected form: %j', (given, message) => {
    expect(() => readSettings(specs, given)).toThrow(`expected the setting ${message}`);
  });
});
