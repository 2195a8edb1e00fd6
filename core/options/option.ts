/**
 * A named option of a library function, of `dtest.config.ts` and of a command. One table of options
 * is the source of the types, defaults, validation, flags, help and CLI reference.
 */
export type Option =
  | TextOption
  | NumberOption
  | RatioOption
  | PercentageOption
  | SwitchOption
  | ListOption
  | SeveralOption;

/** The headings under which the help groups flags, in order. */
export const optionGroups = [
  'System',
  'Workload',
  'Fault',
  'Simulation',
  'Measurement',
  'Input',
  'Checker',
  'Execution',
  'Output',
] as const;

interface BaseOption {
  /** The help text. */
  readonly description: string;
  readonly group?: (typeof optionGroups)[number];
  /** The placeholder in the help, as in `--time=DURATION`. Default: the allowed values, or N. */
  readonly valueName?: string;
  /** The short form of the flag. */
  readonly char?: string;
  /** Other names of the flag. */
  readonly aliases?: readonly string[];
  /** Options that must not be combined with this one. */
  readonly excludes?: readonly string[];
}

/** A string. If its values include `on` and `off`, it also accepts a boolean. */
export interface TextOption extends BaseOption {
  readonly kind: 'text';
  readonly default?: string;
  /** The allowed values. Default: any string. */
  readonly values?: readonly string[];
  /** A further type that is accepted and converted to a string. */
  readonly accepts?: 'number' | 'json' | 'objects';
}

/** An integer. */
export interface NumberOption extends BaseOption {
  readonly kind: 'number';
  readonly default?: number;
  readonly min?: number;
  readonly max?: number;
}

/** A number from 0 to 1, which a string may give as a percentage: `0.9` or `90%`. */
export interface RatioOption extends BaseOption {
  readonly kind: 'ratio';
  readonly default?: number;
}

/** A number above 0 and at most 100, with or without the percent sign. */
export interface PercentageOption extends BaseOption {
  readonly kind: 'percentage';
  readonly default?: number;
}

/** A boolean that is false by default. */
export interface SwitchOption extends BaseOption {
  readonly kind: 'switch';
}

/** A repeatable flag: an array of strings, or a single string. */
export interface ListOption extends BaseOption {
  readonly kind: 'list';
  /** Also accepts an object, whose entries become `name=value` strings. */
  readonly accepts?: 'record';
}

/** One or more values: an array, or a string with separators. */
export interface SeveralOption extends BaseOption {
  readonly kind: 'several';
  readonly default?: string;
  /** Default: a comma. */
  readonly separator?: string;
}

export type Options = Readonly<Record<string, Option>>;

interface ParsedTypes {
  readonly text: string;
  readonly number: number;
  readonly ratio: number;
  readonly percentage: number;
  readonly switch: boolean;
  readonly list: readonly string[];
  readonly several: readonly string[];
}

/** Further input types, by an option's `kind` or `accepts`. */
interface InputTypes {
  readonly ratio: string;
  readonly percentage: string;
  readonly list: string;
  readonly several: string | number | readonly (string | number)[];
  readonly json: number | boolean | null | object;
  readonly objects: readonly object[];
  readonly number: number;
  readonly record: Readonly<Record<string, string | number>>;
}

type ParsedValue<Each extends Option> = Each extends { readonly values: readonly (infer Value)[] }
  ? Value
  : ParsedTypes[Each['kind']];

type InputValue<Each extends Option> =
  | ParsedValue<Each>
  | (Each extends { readonly kind: infer Kind extends keyof InputTypes } ? InputTypes[Kind] : never)
  | (Each extends { readonly accepts: infer Type extends keyof InputTypes }
      ? InputTypes[Type]
      : never)
  | (Each extends { readonly values: readonly (infer Value)[] }
      ? 'off' extends Value
        ? boolean
        : never
      : never);

/** The options that a caller may pass. */
export type Given<Table extends Options> = {
  readonly [Name in keyof Table]?: InputValue<Table[Name]> | undefined;
};

/** The validated options, with their defaults. */
export type Completed<Table extends Options> = {
  readonly [Name in keyof Table]: Table[Name] extends
    | { readonly default: unknown }
    | { readonly kind: 'switch' }
    ? ParsedValue<Table[Name]>
    : ParsedValue<Table[Name]> | undefined;
};
