// The pages that list the bundled workloads, systems and history formats.
import { type SettingSpec, formatDefault } from '../../core/options/settings.ts';
import type { System } from '../../core/system/system.ts';
import { formats } from '../../histories/formats/index.ts';
import { conventionalNames } from '../../histories/mapping/conventions.ts';
import type { Role } from '../../histories/mapping/mapping.ts';
import { systems } from '../../systems/index.ts';
import { workloads } from '../../plan/registry/workloads.ts';
import { code, codes, formatList, formatTerms, joinPage, toSentence } from './markdown.ts';
import { readMemberComments } from './member-comments.ts';

/** Generates docs/reference/workloads.md. */
export function formatWorkloadsPage(): string {
  const listed = Object.values(workloads).map((workload) => {
    const { name, summary, operations, details = [], dialect } = workload;
    const text = [toSentence(summary), `Operations: ${codes(operations)}.`, ...details].join(' ');
    return { term: [name, text] as const, isOfMaelstrom: dialect === 'maelstrom' };
  });
  const formatGroup = (isOfMaelstrom: boolean): string =>
    formatTerms(
      listed.flatMap((each) => (each.isOfMaelstrom === isOfMaelstrom ? [each.term] : [])),
    );
  return joinPage('Catalog of workloads', 'workloads/', [
    '[State the guarantee](../guarantees.md) says how to choose a workload. `dtest list SYSTEM` shows those that a system supports, and [`Operations`](api.md#type-operations) has the function of a client for each operation.',
    formatGroup(false),
    '## Workloads of Maelstrom programs',
    formatGroup(true),
  ]);
}

/** Generates docs/reference/systems.md. */
export function formatSystemsPage(): string {
  return joinPage('Systems and their settings', 'systems/', [
    '`--system NAME` selects a bundled system. A workload runs on every system that supports its operations.',
    formatTerms(
      Object.values(systems).map((system) => [
        system.name,
        `${toSentence(system.summary)} Operations: ${formatOperations(system)}.`,
      ]),
    ),
    '## Settings',
    '`--set NAME=VALUE` changes a setting, and can be repeated. `N` stands for an integer. If a default is the name of another setting, such as `electionMs`, it is the value of that setting.',
    ...[...groupSettings()].flatMap(([owners, specs]) => [
      `Settings of ${owners}:`,
      formatList(specs.map(formatSetting)),
    ]),
  ]);
}

/** Lists a system's operations, or names an earlier system that has the same ones. */
function formatOperations(system: System): string {
  const { operations } = system.driver;
  const first = Object.values(systems).find(
    ({ driver }) => new Set(driver.operations).symmetricDifference(new Set(operations)).size === 0,
  );
  return first === undefined || first === system
    ? codes(operations)
    : `those of ${code(first.name)}`;
}

/** Has every setting once, under the names of the systems that have it. `dtest list bugs` has the planted bugs. */
function groupSettings(): Map<string, SettingSpec[]> {
  const all = Object.values(systems).flatMap(({ name, settings }) =>
    settings.filter((spec) => spec.name !== 'bug').map((spec) => ({ spec, owner: name })),
  );
  const groups = new Map<string, SettingSpec[]>();
  for (const alike of Map.groupBy(all, ({ spec }) => formatSetting(spec)).values()) {
    const owners = codes(alike.map(({ owner }) => owner));
    groups.set(owners, [
      ...(groups.get(owners) ?? []),
      ...alike.slice(0, 1).map(({ spec }) => spec),
    ]);
  }
  return groups;
}

function formatSetting(spec: SettingSpec): string {
  return `${code(`${spec.name}=${spec.form}`)}: ${spec.summary} Default: ${code(formatDefault(spec))}.`;
}

/** Generates docs/reference/history-formats.md. */
export function formatHistoryFormatsPage(): string {
  const withoutTime = Object.values(formats).filter((format) => format.lacksRealTime === true);
  return joinPage('History formats', 'histories/', [
    '[`dtest check`](../check.md) detects the format from the beginning of a file, and `--format` overrides its choice. Each file is a separate history. Values keep their types, so `1` and `"1"` are different.',
    '## Formats',
    ...Object.values(formats).flatMap(({ name, summary, details = [] }) => [
      `### ${name}`,
      // A summary may begin with a name, whose case must stay.
      [`Format: ${summary}.`, ...details].join(' '),
    ]),
    '### Formats without real time',
    `${codes(withoutTime.map(({ name }) => name))} record no order between sessions. By default, dtest checks them for \`causal\` consistency, and \`--consistency\` can select another [level](checkers.md#isolation-levels) that ignores real time.`,
    '## Fields',
    'A record is either an _event_ or a _whole operation_. An event is an invocation or a completion, and has a `type`. A whole operation has two of `start`, `end` and `duration`. Unless a mapping gives a field its role, dtest guesses the role from the name, and prints that guess.',
    formatTerms(
      readMemberComments('histories/mapping/mapping.ts', 'roles').map(([role, comment]) => [
        role,
        `${comment} Typical names: ${codes(listTypicalNames(role as Role))}.`,
      ]),
    ),
  ]);
}

/** Leaves out the names that only add a suffix, such as a unit, to an earlier one. */
function listTypicalNames(role: Role): string[] {
  const names: readonly string[] = conventionalNames[role];
  const isDerived = (name: string, at: number): boolean =>
    names.slice(0, at).some((stem) => stem.length > 1 && name.includes(stem));
  return names.filter((name, at) => !isDerived(name, at)).slice(0, 3);
}
