import { roles } from '../../histories/mapping/mapping.ts';
import type { Options } from '../../core/options/option.ts';

/** The options that say how to read a history file, for every command that takes one. */
export const readingOptions = {
  format: {
    kind: 'text',
    char: 'f',
    group: 'Input',
    valueName: 'NAME',
    description:
      'History format; see `dtest list formats`. Default: detected from the start of each file.',
  },
  mapping: {
    kind: 'text',
    group: 'Input',
    valueName: 'FILE',
    description:
      'TypeScript file that exports a function from a record to an operation or an event (see --write-mapping), or JSON file with the settings of the other mapping flags, which override it.',
  },
  map: {
    kind: 'list',
    group: 'Input',
    valueName: 'ROLE=FIELD',
    description: `Assign a role to a field, such as key=request.path or start=t0,duration=took. Roles: ${roles.join(', ')}.`,
  },
  mapValue: {
    kind: 'list',
    group: 'Input',
    valueName: 'MAPPING',
    description:
      'Translate the values of a field, such as status:200=ok,504=info or Input.Op:0=get,1=put. Outcomes: ok, fail, info (indeterminate), not-found. In an error, * matches any text.',
  },
  ignoreField: {
    kind: 'list',
    group: 'Input',
    valueName: 'FIELDS',
    description:
      'Fields that do not affect the verdict, such as zone,meta.attempt. add:result ignores only the output of add.',
  },
  timeUnit: {
    kind: 'text',
    values: ['s', 'ms', 'us', 'ns'],
    group: 'Input',
    description: "Unit of numeric times. Default: inferred from the field's name or magnitude.",
  },
  durationUnit: {
    kind: 'text',
    values: ['s', 'ms', 'us', 'ns'],
    group: 'Input',
    description: "Unit of durations. Default: inferred from the field's name, or --time-unit.",
  },
  keyed: {
    kind: 'text',
    values: ['auto', 'yes', 'no'],
    default: 'auto',
    group: 'Input',
    description:
      'Whether values are [key value] pairs, as jepsen.independent writes them. auto: yes if reads are invoked with [key nil].',
  },
  sort: {
    kind: 'text',
    values: ['auto', 'no', 'time'],
    default: 'auto',
    group: 'Input',
    description:
      'Event order. auto: by index, or by time if the file concatenates the logs of several clients. time: always by time. no: as in the file.',
  },
  rename: {
    kind: 'several',
    group: 'Input',
    valueName: 'OLD=NEW',
    description: 'Rename operations, such as write-set=add. Comma-separated.',
  },
  results: {
    kind: 'several',
    group: 'Input',
    valueName: 'OP=MEANING',
    description:
      'What updates return: delete=existed or previous; append=new, previous or length; increment=new, previous or input; or ignored. Comma-separated. Default: inferred from the results.',
  },
  firstValues: {
    kind: 'text',
    group: 'Input',
    valueName: 'JSON',
    accepts: 'json',
    description:
      'Initial value of each key, such as {"a": 40}. With unknown, a value that is read before any write is taken as the initial value.',
  },
  nilReads: {
    kind: 'text',
    values: ['nothing', 'unknown'],
    default: 'nothing',
    group: 'Input',
    valueName: 'MEANING',
    description:
      'Meaning of a read that returns null: the key had no value, or the result is unknown, as in Knossos.',
  },
} as const satisfies Options;

/** The options of `dtest check` for reading histories and limiting the search. */
export const checkOptions = {
  ...readingOptions,
  linearization: {
    kind: 'switch',
    group: 'Output',
    description:
      'For a linearizable history, also print a valid order of the operations. With --json it is in verdict.details.linearization.',
  },
  system: {
    kind: 'text',
    group: 'Input',
    valueName: 'FILE',
    description:
      'System file that defines the workload of a saved run, if the file has moved or dtest does not trust it.',
  },
  maxSteps: {
    kind: 'number',
    min: 1,
    group: 'Execution',
    description: 'Maximum number of search steps. If it is reached, the verdict is unknown.',
  },
  maxMemory: {
    kind: 'text',
    group: 'Execution',
    valueName: 'SIZE',
    description: 'Maximum memory for a search in addition to the history, such as 500MB or 2GB.',
  },
  timeout: {
    kind: 'text',
    group: 'Execution',
    valueName: 'DURATION',
    description: 'Time limit for each file, such as 60s.',
  },
  threads: {
    kind: 'number',
    min: 1,
    group: 'Execution',
    description: 'Number of worker threads. Default: one per core.',
  },
  stream: {
    kind: 'switch',
    group: 'Execution',
    description:
      'Check the history while reading it, using little memory. Automatic for files above 256 MB if the checker supports it.',
  },
} as const satisfies Options;
