import type { SettingSpec, Settings } from '../../core/options/settings.ts';

/** The longest round trip that the default timeouts suit. */
const maxUnscaledRttMs = 50;

/**
 * Limits of messages in flight. On loopback, small ones give large batches. Over a distance, they
 * would make a request wait for the round trip of an earlier one.
 */
const windows = ['maxInflight', 'pipeline', 'maxReadRounds'];
const messagesPerMs = 2;

/** Returns the timeouts and windows of a store whose nodes are up to this round trip apart. */
export function scaleDefaults(specs: readonly SettingSpec[], rttMs: number): Settings {
  const scaled = specs.flatMap(({ name, default: usual }) => {
    const isTimeout = name.endsWith('Ms');
    if (typeof usual !== 'string' || !(isTimeout || windows.includes(name))) return [];
    const value = isTimeout ? (Number(usual) * rttMs) / maxUnscaledRttMs : messagesPerMs * rttMs;
    return [[name, String(Math.max(Number(usual), Math.ceil(value)))] as const];
  });
  return Object.fromEntries(scaled);
}
