import { type CompleteNemesis, completeNemesis } from '../../core/faults/complete-nemesis.ts';
import { worldNames } from '../../core/cluster/world-traits.ts';
import { listFaultsInAll } from '../../plan/worlds/faults-in-all.ts';
import { ambush } from '../../nemesis/ambush.ts';
import { faultAliases, faultGroups } from '../../nemesis/catalog.ts';
import { nemeses } from '../../nemesis/index.ts';
import { duplicate, statement } from '../../nemesis/statement.ts';
import { formatSupport, stages } from './fault-support.ts';
import { code, codes, formatList, formatTerms, joinPage, toSentence } from './markdown.ts';

const statementFaults = [statement, duplicate];

/** Generates docs/reference/faults.md. */
export function formatFaultsPage(): string {
  const faults = Object.values(faultGroups)
    .flat()
    .map((name) => nemeses[name] as CompleteNemesis)
    .filter(({ name }) => !statementFaults.some((each) => each.name === name));
  return joinPage('Catalog of faults', 'nemesis/', [
    '[Faults](../faults.md) says how to choose among these. The name of a fault, such as `kill`, selects its variants except those marked †. To get such a variant, name it, as in `kill:all`. `dtest list faults NAME` also shows how each world injects the fault.',
    'In the simulator, _protocols_ are the bundled systems and async nodes, and _programs_ are unmodified executables. [Statement faults](statements.md) have their own page.',
    '## Faults',
    ...faults.flatMap((nemesis) => [`### ${nemesis.name}`, ...formatFault(nemesis)]),
    '## The faults of all',
    '`--nemesis all` selects these faults in each world, as far as the system supports them. Except for the workload `api`, it includes `ambush` only with `--swarm wide`, which is the default of a campaign. It leaves out `clock` if the system may rely on clocks, which dtest assumes of your own program.',
    formatTerms(worldNames.map((world) => [world, codes(listFaultsInAll(world))])),
    '## Aliases',
    'An alias selects the first of its faults that the world and the system support.',
    formatTerms(Object.entries(faultAliases).map(([alias, names]) => [alias, codes(names)])),
  ]);
}

/** Generates docs/reference/statements.md. */
export function formatStatementsPage(): string {
  return joinPage('Statement faults', 'nemesis/statement.ts', [
    'dtest can put a proxy between the [roles](../topologies.md) of a system, and inject a fault at a single SQL statement, Redis command or HTTP request. `dtest run` takes these faults in `--nemesis`, and [`dtest explore`](../explore.md) uses the same proxies.',
    ...statementFaults.flatMap((nemesis) => [
      `## ${nemesis.name}`,
      ...formatFault(completeNemesis(nemesis)),
    ]),
  ]);
}

function formatFault(nemesis: CompleteNemesis): string[] {
  const { summary, variants, variantSummaries, selection, requires, details = [] } = nemesis;
  const label = (variant: string): string =>
    selection.optInVariants.includes(variant) ? `${code(variant)}†` : code(variant);
  const facts = [
    ...(variantSummaries === undefined ? [`Variants: ${variants.map(label).join(', ')}.`] : []),
    ...(nemesis.name === ambush.name ? [] : [`Worlds: ${formatWorlds(nemesis, variants)}.`]),
    ...(requires.prerequisites === undefined ? [] : [`Requires: ${requires.prerequisites}.`]),
  ];
  // Each world has other ambushes, so that a list of exceptions would be hard to read.
  const groups = Map.groupBy(Object.entries(variantSummaries ?? {}), ([variant]) =>
    nemesis.name === ambush.name ? `In ${formatWorlds(nemesis, [variant])}:` : 'Variants:',
  );
  return [
    toSentence(summary),
    formatList(facts),
    ...[...groups].flatMap(([heading, group]) => [
      heading,
      formatList(group.map(([variant, text]) => `${label(variant)}: ${toSentence(text)}`)),
    ]),
    ...details,
  ];
}

function formatWorlds(nemesis: CompleteNemesis, variants: readonly string[]): string {
  return stages.flatMap((stage) => formatSupport(stage, nemesis, variants) ?? []).join(', ');
}
