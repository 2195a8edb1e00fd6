import { join } from 'node:path';
import typescript from 'typescript';

/** Compiles the entry points and their imports as `tsconfig.build.json` says. The linter checks the types. */
export function compile(root, entryPoints) {
  const { config } = typescript.readConfigFile(
    join(root, 'tsconfig.build.json'),
    typescript.sys.readFile,
  );
  const { fileNames, options, errors } = typescript.parseJsonConfigFileContent(
    { ...config, files: entryPoints },
    typescript.sys,
    root,
    undefined,
    join(root, 'tsconfig.build.json'),
  );
  const host = typescript.createCompilerHost(options);
  // As in `tsc`. Comments still reach the output.
  host.jsDocParsingMode = typescript.JSDocParsingMode.ParseForTypeErrors;
  const program = typescript.createProgram(fileNames, options, host);
  const diagnostics = [
    ...errors,
    ...program.getOptionsDiagnostics(),
    ...program.getSyntacticDiagnostics(),
    // These include the errors of declarations, which `getPreEmitDiagnostics` would generate twice.
    ...program.emit().diagnostics,
  ];
  if (diagnostics.length === 0) return;
  throw new Error(typescript.formatDiagnostics(diagnostics, host));
}
