import { mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import ts from 'typescript';
import { expect, it } from 'vitest';
import { importInstalled, resolveInstalled } from '../../cli/testing/installation.ts';
import { isInstalled } from '../../core/testing/programs.ts';
import { whyMachineUnsupported } from '../../worlds/simulator/native/support.ts';
import { listWrittenPages, readBlocks, root } from './blocks.ts';
import { followPage } from './follow-page.ts';
import { completeSnippet, isSnippet } from './snippets.ts';

const canSimulate = whyMachineUnsupported() === null;
const pages = ['README.md', ...listWrittenPages()];

it.runIf(canSimulate).each(pages)('a reader can follow %s', (page) => followPage(page));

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
