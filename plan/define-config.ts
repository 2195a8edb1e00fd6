import type { RunFlags } from './options.ts';

/** `opsPerKey` → `ops-per-key`. */
type FlagOf<Name extends string> = Name extends `${infer Head}${infer Tail}`
  ? Head extends Lowercase<Head>
    ? `${Head}${FlagOf<Tail>}`
    : `-${Lowercase<Head>}${FlagOf<Tail>}`
  : '';

/**
 * The settings of `dtest.config.ts`: the options of `run`, in camel case or spelled as flags, and
 * output settings.
 */
export type DtestConfig = RunFlags & {
  readonly [Name in keyof RunFlags as FlagOf<Name>]?: RunFlags[Name];
} & {
  readonly verify?: boolean;
  readonly junit?: string;
  readonly markdown?: string;
  readonly quiet?: boolean;
  readonly verbose?: boolean;
};

/** Gives `dtest.config.ts` its type: `export default defineConfig({ nodes: 3 })`. */
export function defineConfig(config: DtestConfig): DtestConfig {
  return config;
}
