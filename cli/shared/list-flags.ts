import { existsSync } from 'node:fs';
import type { Interfaces } from '@oclif/core';

/** Rewrites `--set a=1 b=2 FILE` as `--set a=1 --set b=2 FILE`. oclif would take one word or all. */
export function repeatListFlags(argv: readonly string[], flags: Interfaces.FlagInput): string[] {
  let list: string | undefined;
  let valueAt = -1;
  return argv.flatMap((word, at) => {
    if (at === valueAt || argv.slice(0, at + 1).includes('--')) return word;
    const [typed] = /^(?:--[^=]+|-\D)/.exec(word) ?? [];
    if (typed === undefined) return list && isValueOf(list, word) ? [`--${list}`, word] : word;
    for (const [name, flag] of Object.entries(flags)) {
      if (flag.type !== 'option' || (typed !== `--${name}` && typed !== `-${flag.char}`)) continue;
      list = flag.multiple ? name : undefined;
      if (word === typed) valueAt = at + 1;
    }
    return word;
  });
}

/** Tells a further value of a flag from an argument of the command. Settings and limits have an operator. */
function isValueOf(flag: string, word: string): boolean {
  if (flag === 'expected-exit' || flag === 'log-violation') return true;
  // The arguments of `merge` are directories.
  if (flag === 'system') return !existsSync(`${word}/`);
  return (flag === 'pin' || /[=<>]/.test(word)) && !existsSync(word);
}
