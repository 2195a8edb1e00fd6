// Bundled parts have no privileges: they import from dtest only what the package exports.
import { readFileSync, readdirSync } from 'node:fs';
import { join, posix } from 'node:path';
import { ts } from 'ts-json-schema-generator';
import { describe, expect, it } from 'vitest';

/** The directories of bundled parts. A file may import anything from its own directory. */
const partDirectories = ['nemesis', 'workloads', 'systems/databases'];

const root = join(import.meta.dirname, '../..');

/** A name that a file imports or re-exports. It is `*` for a whole module. */
interface Reference {
  readonly file: string;
  readonly source: string;
  readonly name: string;
}

/** Lists what a file takes from other files of the project, by the names that they give it. */
function listReferences(file: string, text = readFileSync(join(root, file), 'utf8')): Reference[] {
  const references: Reference[] = [];
  const add = (specifier: ts.Node | undefined, names: readonly string[]): void => {
    if (specifier === undefined || !ts.isStringLiteralLike(specifier)) return;
    if (!specifier.text.startsWith('.')) return;
    const source = posix.join(posix.dirname(file), specifier.text);
    references.push(...names.map((name) => ({ file, source, name })));
  };
  const visit = (node: ts.Node): void => {
    if (ts.isImportDeclaration(node)) {
      add(node.moduleSpecifier, listNames(node.importClause?.namedBindings));
    } else if (ts.isExportDeclaration(node)) {
      add(node.moduleSpecifier, listNames(node.exportClause));
    } else if (ts.isImportTypeNode(node) && ts.isLiteralTypeNode(node.argument)) {
      add(node.argument.literal, ['*']);
    } else if (ts.isCallExpression(node) && node.expression.kind === ts.SyntaxKind.ImportKeyword) {
      add(node.arguments[0], ['*']);
    }
    ts.forEachChild(node, visit);
  };
  visit(ts.createSourceFile(file, text, ts.ScriptTarget.Latest));
  return references;
}

function listNames(bindings?: ts.NamedImportBindings | ts.NamedExportBindings): string[] {
  if (bindings === undefined || !('elements' in bindings)) return ['*'];
  return bindings.elements.map(({ propertyName, name }) => (propertyName ?? name).text);
}

const exported = new Set(
  listReferences('index.ts')
    .filter(({ name }) => name !== '*')
    .map(({ source, name }) => `${source} ${name}`),
);

function isPrivilege({ source, name }: Reference, directory: string): boolean {
  return !source.startsWith(`${directory}/`) && !exported.has(`${source} ${name}`);
}

const privileges = partDirectories.flatMap((directory) =>
  readdirSync(join(root, directory), { recursive: true, encoding: 'utf8' })
    .map((path) => `${directory}/${path}`)
    .filter((file) => file.endsWith('.ts') && !/\.(test|bench)\.ts$|\/testing\//.test(file))
    .flatMap((file) => listReferences(file))
    .filter((reference) => isPrivilege(reference, directory)),
);

/** Files that may import more. An exception without imports allows any. */
interface Exception {
  readonly files: readonly string[];
  /** Names, or files whose exports are all allowed. */
  readonly imports: readonly string[];
  readonly reason: string;
}

const exceptions: readonly Exception[] = [
  {
    files: ['nemesis/index.ts'],
    imports: ['core/faults/complete-nemesis.ts'],
    reason: 'It is the registry, and applies the defaults that a system applies to its own faults.',
  },
  {
    files: ['nemesis/ambush.ts', 'nemesis/event-ambush.ts', 'nemesis/simulated-machines.ts'],
    imports: ['core/faults/ambush.ts', 'core/cluster/cluster.ts'],
    reason: "They act on the simulator's internals: protocol states, power supplies and disks.",
  },
  {
    files: ['nemesis/ambush.ts'],
    imports: ['core/faults/fault-class.ts'],
    reason: 'Its variants cause different classes of faults, which no public declaration can say.',
  },
  {
    files: ['nemesis/tally.ts'],
    imports: ['worldTraits'],
    reason: 'It tells whether nodes are real, which any fault can also see in its `FaultContext`.',
  },
  {
    files: ['nemesis/kill.ts'],
    imports: ['hasNames'],
    reason: "Only Docker can withdraw a node's names, through a helper that is not promised.",
  },
  {
    files: ['nemesis/ambush.ts', 'nemesis/handovers/'],
    imports: [
      'core/faults/handover.ts',
      'AmbushStep',
      'Clock',
      'RunControl',
      'SlowPart',
      'defaultElectionMs',
      'rngOf',
    ],
    reason:
      "A handover changes the simulator's links and processes in one instant, and waits for the clients.",
  },
  {
    files: ['nemesis/elections/'],
    imports: [
      'core/faults/election-triggers.ts',
      'core/faults/run-control.ts',
      'core/cluster/node-status.ts',
      'AmbushStep',
      'Clock',
      'Release',
      'TrafficHold',
      'rngOf',
      'withSleep',
    ],
    reason:
      "They share the simulator's triggers, and step the traffic and the clients through interfaces that are not promised.",
  },
  {
    files: [
      'workloads/define-workload.ts',
      'workloads/custom-workload.ts',
      'workloads/custom-checking.ts',
      'workloads/checked-by.ts',
    ],
    imports: [],
    reason:
      'They are not parts: they implement `defineWorkload`, and the selection of checkers by name for all workloads.',
  },
  {
    files: [
      'workloads/probe-smoke-test.ts',
      'workloads/smoke-cases.ts',
      'workloads/smoke-steps.ts',
      'workloads/smoke-tests.ts',
      'workloads/single-object.ts',
      'workloads/generators/recorded.ts',
    ],
    imports: [],
    reason:
      'They are not parts: the runner applies them to any workload, for the baseline, `dtest try` and replays.',
  },
  {
    files: ['workloads/ordered-maps.ts', 'workloads/ordered-map-smoke-tests.ts'],
    imports: ['core/history/entries.ts', 'OpName'],
    reason: 'It only names the operations of the checker `scans`, which the manual describes.',
  },
  {
    files: ['workloads/dht.ts'],
    imports: ['checkers/dht.ts'],
    reason: 'Its checker needs the size of the cluster, so it cannot be selected by name.',
  },
  {
    files: ['systems/databases/index.ts', 'systems/databases/library.ts'],
    imports: [],
    reason:
      'They are not parts: they register the definitions by name, and refuse a run whose client library is missing.',
  },
  {
    files: ['systems/databases/roles.ts', 'systems/databases/database-client.ts'],
    imports: [],
    reason: 'They are not parts: they implement `postgres()` and `redis()`.',
  },
  {
    files: ['systems/databases/etcd/', 'systems/databases/redis/'],
    imports: [],
    reason:
      'They are the baselines of benchmarks, whose pipelined load clients need the internal `System`. A client of functions would limit the measured throughput.',
  },
  {
    files: ['systems/databases/redis-connection.ts'],
    imports: ['openResp', 'RespReply'],
    reason: "dtest's RESP codec stands in for a Redis client library.",
  },
  {
    files: ['systems/databases/redlock-bugs.ts', 'systems/databases/zookeeper/bugs.ts'],
    imports: ['core/protocol/bug.ts'],
    reason: 'Planted bugs, which test dtest itself.',
  },
  {
    files: ['systems/databases/'],
    imports: ['formatError', 'isLinux'],
    reason: 'Short helpers, which give access to nothing.',
  },
  {
    files: ['workloads/maelstrom/echo.ts'],
    imports: ['checkers/echo.ts'],
    reason: 'Its results name the fields differently from those of `dtest check`.',
  },
  {
    files: ['workloads/maelstrom/kafka-checker.ts'],
    imports: ['checkers/violations.ts', 'checkers/models/value.ts'],
    reason:
      'It formats findings for the reports, whose form is not promised. Custom checkers return `evidence`.',
  },
  {
    files: [
      'workloads/lock-smoke-test.ts',
      'workloads/queue-smoke-test.ts',
      'workloads/read-visibility.ts',
    ],
    imports: ['SmokeClient', 'Visibility', 'VisibilityTest', 'OpName'],
    reason:
      'Names of types that a custom `smokeTest` gets by inference, and that are not worth a promise.',
  },
  {
    files: ['nemesis/', 'workloads/'],
    imports: [
      'Tally',
      'sumTallies',
      'settleAll',
      'messageOf',
      'sameData',
      'mergeValidity',
      'isLargeInteger',
      'decodeNumber',
      'readDeadlineMs',
      'writeDeadlineMs',
    ],
    reason:
      'Short pure helpers and constants, which give access to nothing and are not worth a promise.',
  },
];

const isIn = (file: string, entry: string): boolean =>
  entry.endsWith('/') ? file.startsWith(entry) : file === entry;

function allows({ files, imports }: Exception, { file, source, name }: Reference): boolean {
  const isListed = imports.length === 0 || imports.includes(name) || imports.includes(source);
  return isListed && files.some((entry) => isIn(file, entry));
}

describe('bundled parts', () => {
  it('import only what the package exports, except as listed', () => {
    const unlisted = privileges.filter((each) => !exceptions.some((row) => allows(row, each)));
    expect(unlisted.map(({ file, name, source }) => `${file}: ${name} of ${source}`)).toEqual([]);
  });

  it('need every exception that is listed, and each has a reason', () => {
    const unneeded = exceptions.flatMap((row) => {
      const used = privileges.filter((each) => allows(row, each));
      return [
        ...row.files.filter((entry) => !used.some(({ file }) => isIn(file, entry))),
        ...row.imports.filter(
          (entry) => !used.some((each) => [each.name, each.source].includes(entry)),
        ),
      ];
    });
    expect(unneeded).toEqual([]);
    expect(exceptions.filter(({ reason }) => reason === '')).toEqual([]);
  });

  it.each([
    ["import { rngOf as Rng } from '../core/math/rng.ts';", true],
    ["import * as rng from '../core/math/rng.ts';", true],
    ["export { rngOf } from '../core/math/rng.ts';", true],
    ["const { run } = await import('../api/run/run.ts');", true],
    ["type Plan = import('../core/system/system.ts').System;", true],
    ["import type { Rng } from '../core/math/rng.ts';", false],
    ["import { getNode } from './targets.ts';", false],
  ])('would have a privilege with %s: %s', (text, expected) => {
    const references = listReferences('nemesis/example.ts', text);
    expect(references.map((each) => isPrivilege(each, 'nemesis'))).toEqual([expected]);
  });
});
