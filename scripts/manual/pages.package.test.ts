import { mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ts } from 'ts-json-schema-generator';
import { expect, it } from 'vitest';
import { startTestRedis } from '../../commands/campaign/queue/testing/redis.ts';
import { importInstalled, resolveInstalled } from '../../cli/testing/installation.ts';
import { isInstalled } from '../../core/testing/programs.ts';
import { whyMachineUnsupported } from '../../worlds/simulator/native/support.ts';
import { listWrittenPages, readBlocks, root } from './blocks.ts';
import { followPage } from './follow-page.ts';
import { completeSnippet, isSnippet } from './snippets.ts';

const canSimulate = whyMachineUnsupported() === null;
const pages = ['README.md', ...listWrittenPages()];

const pageWithQueue = 'docs/campaigns.md';

it.runIf(canSimulate).each(pages.filter((page) => page !== pageWithQueue))(
  'a reader can follow %s',
  (page) => followPage(page),
);

it.runIf(canSimulate && isInstalled('redis-server'))(
  `a reader can follow ${pageWithQueue}`,
  async () => {
    await using redis = await startTestRedis();
    let worker = '';
    // The worker never ends by itself, so it runs beside the next command.
    await followPage(pageWithQueue, (shown) => {
      const line = shown.replace('redis://queue.example:6379', redis.url);
      if (!line.includes('--queue')) return line;
      if (worker !== '') return `${worker} & ${line}; code=$?; kill $!; exit $code`;
      worker = line;
      return 'true';
    });
  },
);

it.runIf(canSimulate && isInstalled('rustc'))('a reader can follow the Rust tutorial', () =>
  followPage('examples/rust-store/README.md'),
);

/** A snippet may use names and packages that belong to the reader's project. */
const undeclaredNameCodes = new Set([2304, 2307, 2552, 18_004]);

it('the snippets agree with the types of the package', async () => {
  using directory = mkdtempDisposableSync(join(tmpdir(), 'dtest-snippets-'));
  const exported = Object.keys(await importInstalled());
  const blocks = pages.flatMap((page) => readBlocks(page)).filter((block) => isSnippet(block));
  const files = blocks.map((block) => {
    const path = join(directory.path, `${block.place.replaceAll(/\W/g, '-')}.mts`);
    writeFileSync(path, completeSnippet(block, exported));
    return path;
  });
  const program = ts.createProgram(files, {
    strict: true,
    noImplicitAny: false,
    skipLibCheck: true,
    target: ts.ScriptTarget.ES2024,
    module: ts.ModuleKind.NodeNext,
    types: ['node'],
    typeRoots: [join(root, 'node_modules/@types')],
    paths: { dtest: [resolveInstalled('node_modules/dtest/dist/index.d.ts')] },
  });
  expect(
    program.getSourceFile(resolveInstalled('node_modules/dtest/dist/index.d.ts')),
  ).toBeDefined();
  const errors = ts
    .getPreEmitDiagnostics(program)
    .filter(({ code }) => !undeclaredNameCodes.has(code))
    .map(({ file, messageText }) =>
      [file?.fileName, ts.flattenDiagnosticMessageText(messageText, '\n')].join(': '),
    );
  expect(errors).toEqual([]);
});
