import tseslint from 'typescript-eslint';

// Only these directories may do I/O. All others take a Clock and an Rng, so that the simulator can
// control both.
const outside = [
  // Only real processes have starts.
  'core/node-start.ts',
  'core/open-file.ts',
  'core/platform.ts',
  'systems/',
  'checkers/linearizability/workers.ts',
  'checkers/linearizability/search-thread.ts',
  // Between two events, it waits for all pending promises.
  'worlds/simulator/virtual-time.ts',
  'reports/package-files.ts',
  'bundled/server/',
  'bundled/async-node/',
  'worlds/kubernetes/',
  'worlds/links/',
  'worlds/local/',
  'worlds/shared/',
  'worlds/statements/',
  'benchmark/run/',
  'benchmark/load/',
  'benchmark/compare/command/',
  'campaign/',
  'docker/',
  'worlds/existing/',
  'results/',
  'api/',
  'cli/',
  'scripts/',
  'bin/',
  '**/*.test.ts',
  'examples/',
  '**/testing/**',
  '**/*.bench.ts',
];

// Code that runs in a browser. TypeScript accepts browser globals everywhere; in any other file,
// such a name is an undeclared variable.
const inPages = ['reports/page/scripts/**', 'cli/serve/server/pages/scripts/**'];
const globalsOfPages = [
  ...['close', 'closed', 'document', 'event', 'find', 'focus', 'history', 'length', 'location'],
  ...['name', 'open', 'origin', 'parent', 'print', 'screen', 'scroll', 'self', 'status', 'stop'],
  ...['top', 'window'],
];

// What differs between platforms, and so is read only by core/platform.ts.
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

export default tseslint.config(
  {
    ignores: [
      'node_modules/',
      'dist/',
      'coverage/',
      'store/',
      'cli/testing/released/',
      '*.config.js',
      '*.config.ts',
    ],
  },
  ...tseslint.configs.strictTypeChecked,
  ...tseslint.configs.stylisticTypeChecked,
  {
    languageOptions: {
      parserOptions: { projectService: true, tsconfigRootDir: import.meta.dirname },
    },
    rules: {
      'max-lines': ['error', { max: 500, skipBlankLines: true, skipComments: true }],
      'max-lines-per-function': ['error', { max: 80, skipBlankLines: true, skipComments: true }],
      '@typescript-eslint/consistent-indexed-object-style': 'off',
      // Its advice, the `!` assertion, is what the strict rules forbid.
      '@typescript-eslint/non-nullable-type-assertion-style': 'off',
      // It is slow, and `erasableSyntaxOnly` forbids enums.
      '@typescript-eslint/no-unsafe-enum-assignment': 'off',
      'no-console': 'error',
      'no-useless-rename': 'error',
      'object-shorthand': ['error', 'properties'],
      'no-restricted-globals': ['error', ...globalsOfPages],
      '@typescript-eslint/no-unused-vars': [
        'error',
        { varsIgnorePattern: '^_', argsIgnorePattern: '^_' },
      ],
      'max-params': ['error', 4],
      '@typescript-eslint/switch-exhaustiveness-check': [
        'error',
        { considerDefaultExhaustiveForUnions: true },
      ],
      '@typescript-eslint/restrict-template-expressions': [
        'error',
        { allowNumber: true, allowBoolean: true },
      ],
      '@typescript-eslint/no-confusing-void-expression': ['error', { ignoreArrowShorthand: true }],
      'no-restricted-imports': [
        'error',
        { paths: [{ name: 'assert', message: 'Throw an Error that says what was expected.' }] },
      ],
    },
  },
  {
    files: ['**/*.ts'],
    ignores: outside.map((each) => (each.endsWith('/') ? `${each}**` : each)),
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
        ...globalsOfPages,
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
    ignores: [
      'core/{platform,open-file}.ts',
      'scripts/**',
      'examples/**',
      '**/*.test.ts',
      '**/testing/**',
    ],
    rules: {
      'no-restricted-syntax': [
        'error',
        ...platformFacts.map((selector) => ({
          selector,
          message: 'Ask core/platform.ts, so that a test can choose the platform.',
        })),
        {
          selector: "ImportDeclaration[source.value='node:fs/promises'] [imported.name='open']",
          message: 'Use openFile of core/open-file.ts, which also works with Yarn.',
        },
      ],
    },
  },
  { files: inPages, rules: { 'no-restricted-globals': 'off' } },
  {
    files: ['**/*.test.ts', '**/*.bench.ts', '**/testing/**'],
    rules: {
      'max-lines-per-function': 'off',
      '@typescript-eslint/no-non-null-assertion': 'off',
      'max-lines': ['error', 500],
    },
  },
  { files: ['**/*.js'], ...tseslint.configs.disableTypeChecked },
  // CommonJS, so that very old Node.js versions can parse the launcher.
  { files: ['bin/*.js'], rules: { '@typescript-eslint/no-require-imports': 'off' } },
);
