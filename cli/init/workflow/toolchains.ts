/* Finds the programs that a runner needs, and the versions of the toolchains on this machine. */
// cspell:ignore dumpversion gradlew GOVERSION nohup rustc rustup temurin
import { basename } from 'node:path';
import { execa } from 'execa';
import { type ShellDialect, tokenizeShell } from '../../../core/host/shell-tokens.ts';

/** What provides a toolchain: an action with its inputs, a command, or else the user. */
export type Setup =
  | { readonly action: string; readonly inputs: Readonly<Record<string, string>> }
  | { readonly command: string }
  | ManualSetup;

/** A toolchain that no action installs. The workflow only checks its version. */
export interface ManualSetup {
  readonly program: string;
  readonly version: string;
  /** A shell command that succeeds if the runner has that version. */
  readonly check: string;
}

interface Toolchain {
  /** Matches the names of its programs. */
  readonly programs: RegExp;
  readonly versionCommand: readonly [string, ...string[]];
  /** Matches the part of the version that the runner can choose. */
  readonly version: RegExp;
  install(version: string): Setup;
}

const toolchains: readonly Toolchain[] = [
  {
    programs: /^(?:node|npm|npx|pnpm|yarn|corepack)$/,
    versionCommand: [process.execPath, '--version'],
    version: /\d+\.\d+\.\d+/,
    install: (version) => ({ action: 'setup-node@v7', inputs: { 'node-version': version } }),
  },
  {
    programs: /^go$/,
    versionCommand: ['go', 'env', 'GOVERSION'],
    version: /(?<=^go)\d+\.\d+(?:\.\d+)?/,
    install: (version) => ({ action: 'setup-go@v7', inputs: { 'go-version': version } }),
  },
  {
    programs: /^(?:python|pip)3?$/,
    versionCommand: ['python3', '--version'],
    // A runner does not offer every patch release.
    version: /\d+\.\d+/,
    install: (version) => ({ action: 'setup-python@v7', inputs: { 'python-version': version } }),
  },
  {
    programs: /^(?:java|mvn|gradlew)$/,
    versionCommand: ['java', '-version'],
    // Java 8 calls itself 1.8.
    version: /(?<=version "(?:1\.)?)(?!1\.)\d+/,
    install: (version) => ({
      action: 'setup-java@v6',
      inputs: { distribution: 'temurin', 'java-version': version },
    }),
  },
  {
    programs: /^cargo$/,
    versionCommand: ['rustc', '--version'],
    version: /\d+\.\d+\.\d+(?= )/,
    install: (version) => ({ command: `rustup default ${version}` }),
  },
  {
    programs: /^cmake$/,
    versionCommand: ['cmake', '--version'],
    version: /\d+\.\d+/,
    install: (version) => ({
      program: 'cmake',
      version,
      check: `cmake --version | grep -F 'version ${version}.'`,
    }),
  },
  defineCompiler('cc', /^cc$/),
  defineCompiler('c++', /^c\+\+$/),
];

function defineCompiler(program: string, programs: RegExp): Toolchain {
  return {
    programs,
    versionCommand: [program, '-dumpversion'],
    version: /^\d+/,
    install: (version) => ({
      program,
      version,
      check: `${program} -dumpversion | grep -E '^${version}([.]|$)'`,
    }),
  };
}

/** Lists the compilers that these build tools call for a project's files. */
export function listCompilers(tools: readonly string[], paths: readonly string[]): string[] {
  if (!tools.some((tool) => ['cmake', 'make'].includes(tool))) return [];
  const has = (extension: RegExp): boolean => paths.some((path) => extension.test(path));
  return [...(has(/\.c$/) ? ['cc'] : []), ...(has(/\.(?:cc|cpp|cxx)$/) ? ['c++'] : [])];
}

export interface Toolchains {
  readonly setups: readonly Setup[];
  /** The programs of toolchains whose version this machine does not tell. */
  readonly unpinned: readonly string[];
}

/** Pins the toolchains of these programs, because a seed repeats only with the same build and runtime. */
export async function pinToolchains(programs: readonly string[], cwd: string): Promise<Toolchains> {
  const setups: Setup[] = [];
  const unpinned: string[] = [];
  for (const toolchain of toolchains) {
    const program = programs.find((each) => toolchain.programs.test(basename(each)));
    if (program === undefined) continue;
    const [file, ...args] = toolchain.versionCommand;
    const { all, failed } = await execa(file, args, {
      cwd,
      all: true,
      reject: false,
      timeout: 60_000,
    });
    const version = failed ? undefined : new RegExp(toolchain.version, 'm').exec(all)?.[0];
    if (version === undefined) unpinned.push(program);
    else setups.push(toolchain.install(version));
  }
  return { setups, unpinned };
}

export function isOfToolchain(program: string): boolean {
  return toolchains.some(({ programs }) => programs.test(program));
}

const dialect: ShellDialect = { unquoted: /[^\s'"\\|;<>&]/, unescape: (character) => character };
/** What may precede a program: `env PORT=1` */
const prefix = /^(?:\w+=.*|env|exec|nohup|if|then|else|do|while|until|!)$/s;
/** A name or a path, and not a variable or the number of a descriptor. */
const programName = /^[a-z_./][\w./+-]*$/i;
/** Commands of the shell, and tools that every runner has. */
const standardCommand =
  /^(?:\.|bash|sh|cd|command|export|set|source|test|true|ulimit|for|done|fi|wait|echo|printf|cat|cp|mkdir|rm|sleep|tail|tee|yes)$/;

/** Lists the programs that a command starts, which for a shell are those of the script after `-c`. A script file is not read. */
export function listPrograms([program = '', flag = '', script = '']: readonly string[]): string[] {
  if (!['sh', 'bash'].includes(basename(program))) return [program];
  if (!/^-\w*c$/.test(flag)) return [];
  const programs: string[] = [];
  let expectsProgram = true;
  for (const { kind, text, value } of tokenizeShell(script, dialect)) {
    if (kind === 'operator') expectsProgram = !['<', '>'].includes(text);
    if (kind !== 'word' || !expectsProgram || prefix.test(value)) continue;
    programs.push(value);
    expectsProgram = false;
  }
  return programs.filter((each) => programName.test(each) && !standardCommand.test(each));
}
