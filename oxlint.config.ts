import { defineConfig } from 'oxlint';

// Only these directories may do I/O. All others take a Clock and an Rng, so that the simulator can
// control both.
const outside = [
  'core/cluster/incarnation-start.ts',
  'core/host/files.ts',
  'core/host/go-build.ts',
  'core/host/go-command.ts',
  'core/host/host-exchange.ts',
  'core/host/node-version.ts',
  'core/host/open-file.ts',
  'core/host/package-root.ts',
  'core/host/platform.ts',
  'core/host/project-root.ts',
  'core/host/source-lines.ts',
  'core/host/strip-types.ts',
  'core/host/text-file.ts',
  'core/host/watchdog.ts',
  'systems/',
  'checkers/linearizability/workers.ts',
  'checkers/linearizability/search-thread.ts',
  // Between two events, it waits for all pending promises.
  'worlds/simulator/virtual-time.ts',
  // Simulated programs are real processes, with which it talks in blocking calls.
  'worlds/simulator/go/',
  'worlds/simulator/linux/',
  'worlds/simulator/native/',
  'reports/package-files.ts',
  // They do no I/O, but need `Buffer` and zlib.
  'reports/base64.ts',
  'reports/charts/encode-png.ts',
  'bundled/server/',
  'bundled/async-node/',
  'worlds/kubernetes/',
  'worlds/links/',
  'worlds/load-balancer/',
  'worlds/local/',
  'worlds/shared/',
  'worlds/statements/',
  'commands/bench/run/',
  'commands/bench/load/',
  'commands/bench/compare/command/',
  'commands/{campaign,check,explore,remember,replay,run,shared,shrink,try}/',
  'docker/',
  'worlds/existing/',
  'results/',
  'histories/check/',
  'histories/review/',
  'plan/',
  'cli/',
  'scripts/',
  'bin/',
  'vitest.config.ts',
  '**/*.test.ts',
  'examples/',
  '**/testing/**',
  '**/*.bench.ts',
];

// What differs between platforms, and so is read only by core/host/platform.ts.
const processFacts = '/^(platform|arch|gete?[ug]id)$/';
const osFacts = '/^(platform|arch|machine|type|release|version|hostname|homedir|userInfo)$/';
const kernelPath = String.raw`/^\u002F(proc|sys)(\u002F|$)/`;
const platformFacts = [
  `MemberExpression[object.name='process'][property.name=${processFacts}]`,
  `VariableDeclarator[init.name='process'] Property[key.name=${processFacts}]`,
  `ImportDeclaration[source.value=/^(node:)?process$/] [imported.name=${processFacts}]`,
  `ImportDeclaration[source.value=/^(node:)?os$/] [imported.name=${osFacts}]`,
  'ImportDeclaration[source.value=/^(node:)?os$/] :matches(ImportDefaultSpecifier, ImportNamespaceSpecifier)',
  `Literal[value=${kernelPath}]`,
  `TemplateLiteral[quasis.0.value.raw=${kernelPath}]`,
];

// What can destroy a file or walk through a link, and so is called only by core/host/files.ts.
const fsModule = String.raw`ImportDeclaration[source.value=/^(node:)?fs(\u002Fpromises)?$/]`;
const fileChangers =
  '/^(rm|rmdir|unlink|rename|cp|copyFile|writeFile|truncate|createWriteStream|promises)(Sync)?$/';
const fileChanges = [
  `${fsModule} [imported.name=${fileChangers}]`,
  `${fsModule} :matches(ImportDefaultSpecifier, ImportNamespaceSpecifier)`,
  String.raw`ImportExpression[source.value=/^(node:)?fs(\u002Fpromises)?$/]`,
  "CallExpression[callee.name=/^(readdir|opendir)(Sync)?$/] Property[key.name='recursive']",
  'CallExpression[callee.name=/^open(File|Sync)$/] > Literal[value=/^w[+]?$/]',
];

const hostAccess = [
  ...fileChanges.map((selector) => ({
    selector,
    message: 'Use core/host/files.ts, which changes only what dtest created or the user named.',
  })),
  ...platformFacts.map((selector) => ({
    selector,
    message: 'Ask core/host/platform.ts, so that a test can choose the platform.',
  })),
  {
    selector: "ImportDeclaration[source.value='node:fs/promises'] [imported.name='open']",
    message: 'Use openFile of core/host/open-file.ts, which also works with Yarn.',
  },
];

// Only the session and the wrappers of worlds start a world.
const worldStarters = ['runner/session.ts', 'commands/shared/runs/node-data.ts'];
// These also choose one.
const worldWrappers = ['commands/shared/runs/local-fallback.ts', 'plan/worlds/worlds.ts'];
const worldStart = {
  selector:
    "MemberExpression[property.name='start']:matches([object.name=/world$/i], [object.property.name=/world$/i], [object.callee.name=/world$/i])",
  message: 'Use openSession of runner/session.ts, so that every command watches its nodes alike.',
};

// Only the worlds and the code that chooses one know them by name.
const worldChoosers = ['worlds/**', 'docker/**', 'plan/worlds/**'];
const worldPaths = ['name', 'property.name', 'object.name', 'object.property.name', 'callee.name'];
const isWorld = (node: string): string =>
  `:matches(${worldPaths.map((path) => `[${node}.${path}=/world(name)?$/i]`).join(', ')})`;
const worldName = 'Literal[value=/^(?!auto$)[a-z]/]';
const worldComparisons = [
  `BinaryExpression[operator=/^[!=]==$/][left.operator!='typeof']:matches(${isWorld('left')}, ${isWorld('right')}) > ${worldName}`,
  `SwitchStatement${isWorld('discriminant')} > SwitchCase > ${worldName}`,
  `CallExpression[callee.property.name='includes'][callee.object.type='ArrayExpression']${isWorld('arguments.0')}`,
].map((selector) => ({
  selector,
  message:
    'Ask for a trait or a mechanism of core/cluster/world-table.ts, so that a new world needs no change here.',
}));

const outsideProduct = ['scripts/**', 'examples/**', '**/*.test.ts', '**/testing/**'];

// The strict and stylistic rules of typescript-eslint. The second list needs type information.
const syntaxRules = [
  'no-array-constructor',
  'no-empty-function',
  'no-unused-expressions',
  'no-useless-constructor',
  'no-var',
  'prefer-const',
  'prefer-rest-params',
  'prefer-spread',
  'typescript/adjacent-overload-signatures',
  'typescript/array-type',
  'typescript/ban-tslint-comment',
  'typescript/class-literal-property-style',
  'typescript/consistent-generic-constructors',
  'typescript/consistent-type-assertions',
  'typescript/consistent-type-definitions',
  'typescript/no-confusing-non-null-assertion',
  'typescript/no-duplicate-enum-values',
  'typescript/no-dynamic-delete',
  'typescript/no-empty-object-type',
  'typescript/no-explicit-any',
  'typescript/no-extra-non-null-assertion',
  'typescript/no-extraneous-class',
  'typescript/no-inferrable-types',
  'typescript/no-misused-new',
  'typescript/no-namespace',
  'typescript/no-non-null-asserted-nullish-coalescing',
  'typescript/no-non-null-asserted-optional-chain',
  'typescript/no-non-null-assertion',
  'typescript/no-require-imports',
  'typescript/no-this-alias',
  'typescript/no-unnecessary-type-constraint',
  'typescript/no-unsafe-declaration-merging',
  'typescript/no-unsafe-function-type',
  'typescript/no-wrapper-object-types',
  'typescript/prefer-as-const',
  'typescript/prefer-for-of',
  'typescript/prefer-function-type',
  'typescript/prefer-literal-enum-member',
  'typescript/prefer-namespace-keyword',
  'typescript/triple-slash-reference',
  'typescript/unified-signatures',
];
const typedRules = [
  'typescript/await-thenable',
  'typescript/dot-notation',
  'typescript/no-array-delete',
  'typescript/no-base-to-string',
  'typescript/no-deprecated',
  'typescript/no-duplicate-type-constituents',
  'typescript/no-floating-promises',
  'typescript/no-for-in-array',
  'typescript/no-generated-empty-object-type',
  'typescript/no-implied-eval',
  'typescript/no-meaningless-void-operator',
  'typescript/no-misused-promises',
  'typescript/no-misused-spread',
  'typescript/no-mixed-enums',
  'typescript/no-redundant-type-constituents',
  'typescript/no-unnecessary-boolean-literal-compare',
  'typescript/no-unnecessary-condition',
  'typescript/no-unnecessary-template-expression',
  'typescript/no-unnecessary-type-arguments',
  'typescript/no-unnecessary-type-assertion',
  'typescript/no-unnecessary-type-conversion',
  'typescript/no-unnecessary-type-parameters',
  'typescript/no-unsafe-argument',
  'typescript/no-unsafe-assignment',
  'typescript/no-unsafe-call',
  'typescript/no-unsafe-enum-comparison',
  'typescript/no-unsafe-member-access',
  'typescript/no-unsafe-return',
  'typescript/no-unsafe-unary-minus',
  'typescript/no-useless-default-assignment',
  'typescript/only-throw-error',
  'typescript/prefer-find',
  'typescript/prefer-includes',
  'typescript/prefer-nullish-coalescing',
  'typescript/prefer-optional-chain',
  'typescript/prefer-promise-reject-errors',
  'typescript/prefer-reduce-type-parameter',
  'typescript/prefer-regexp-exec',
  'typescript/prefer-return-this-type',
  'typescript/prefer-string-starts-ends-with',
  'typescript/related-getter-setter-pairs',
  'typescript/require-await',
  'typescript/unbound-method',
  'typescript/use-unknown-in-catch-callback-variable',
];

const enable = (names: readonly string[]): Record<string, 'error'> =>
  Object.fromEntries(names.map((name) => [name, 'error']));

export default defineConfig({
  // Its imports need not be installed. `scripts/site/site.package.test.ts` checks its types.
  ignorePatterns: ['scripts/site/.vitepress'],
  plugins: ['typescript'],
  // For `no-restricted-syntax`, which Oxlint lacks.
  jsPlugins: [{ name: 'eslint-js', specifier: 'oxlint-plugin-eslint' }],
  categories: { correctness: 'off' },
  options: { typeAware: true, reportUnusedDisableDirectives: 'error' },
  rules: {
    ...enable(syntaxRules),
    'typescript/ban-ts-comment': ['error', { minimumDescriptionLength: 10 }],
    'max-lines': ['error', { max: 500, skipBlankLines: true, skipComments: true }],
    'max-lines-per-function': ['error', { max: 80, skipBlankLines: true, skipComments: true }],
    'no-console': 'error',
    'typescript/no-invalid-void-type': ['error', { allowAsThisParameter: true }],
    'no-useless-rename': 'error',
    'object-shorthand': ['error', 'properties'],
    'no-unused-vars': ['error', { varsIgnorePattern: '^_', argsIgnorePattern: '^_' }],
    'max-params': ['error', 4],
    'no-restricted-imports': [
      'error',
      { paths: [{ name: 'assert', message: 'Throw an Error that says what was expected.' }] },
    ],
  },
  overrides: [
    {
      files: ['**/*.ts'],
      rules: {
        ...enable(typedRules),
        'typescript/no-confusing-void-expression': ['error', { ignoreArrowShorthand: true }],
        'typescript/restrict-plus-operands': [
          'error',
          {
            allowAny: false,
            allowBoolean: false,
            allowNullish: false,
            allowNumberAndString: false,
            allowRegExp: false,
          },
        ],
        'typescript/restrict-template-expressions': [
          'error',
          { allowNumber: true, allowBoolean: true },
        ],
        'typescript/return-await': ['error', 'error-handling-correctness-only'],
        'typescript/switch-exhaustiveness-check': [
          'error',
          { considerDefaultExhaustiveForUnions: true },
        ],
      },
    },
    {
      files: ['**/*.ts'],
      excludeFiles: outside.map((each) => (each.endsWith('/') ? `${each}**` : each)),
      rules: {
        'no-restricted-imports': [
          'error',
          {
            patterns: [
              {
                group: ['node:*'],
                message: 'This directory does no I/O; see docs/ARCHITECTURE.md.',
              },
            ],
          },
        ],
        'no-restricted-globals': [
          'error',
          'setTimeout',
          'setInterval',
          'setImmediate',
          'process',
          'performance',
          'Buffer',
        ],
        'no-restricted-properties': [
          'error',
          { object: 'Date', property: 'now', message: 'Take a Clock.' },
          { object: 'Math', property: 'random', message: 'Take an Rng.' },
        ],
      },
    },
    {
      files: ['**/*.ts'],
      excludeFiles: ['core/host/{files,platform,open-file}.ts', ...outsideProduct],
      rules: {
        'eslint-js/no-restricted-syntax': ['error', ...hostAccess, worldStart, ...worldComparisons],
      },
    },
    // An override replaces all options of a rule, so each combination of exceptions needs its own.
    {
      files: worldChoosers,
      excludeFiles: outsideProduct,
      rules: { 'eslint-js/no-restricted-syntax': ['error', ...hostAccess, worldStart] },
    },
    {
      files: worldStarters,
      rules: { 'eslint-js/no-restricted-syntax': ['error', ...hostAccess, ...worldComparisons] },
    },
    {
      files: worldWrappers,
      rules: { 'eslint-js/no-restricted-syntax': ['error', ...hostAccess] },
    },
    // They run in a browser, and use its timers.
    { files: ['reports/page/scripts/**'], rules: { 'no-restricted-globals': 'off' } },
    {
      files: ['**/*.test.ts', '**/*.bench.ts', '**/testing/**'],
      rules: {
        'max-lines-per-function': 'off',
        'typescript/no-non-null-assertion': 'off',
        'max-lines': ['error', 500],
      },
    },
    // CommonJS, so that very old Node.js versions can parse the launcher.
    { files: ['bin/*.js'], rules: { 'no-var': 'off', 'typescript/no-require-imports': 'off' } },
  ],
});
