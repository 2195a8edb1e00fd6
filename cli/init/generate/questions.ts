/* The questions of `dtest init` on a terminal. Each shows what was found, which an empty answer accepts. */
import { UsageError } from '../../../core/failure.ts';

/** Asks a question, and resolves with an empty string if it is skipped. */
export type Ask = (question: string) => Promise<string>;

const maxAttempts = 3;

/** The port in `127.0.0.1:7001`. */
const portNumber = /(?<![\d.])\d{2,5}(?![\d.])/g;

/** Asks for the commands that start the cluster. Resolves with undefined if the user enters none. */
export function askForStart<Result>(
  ask: Ask,
  found: readonly string[],
  parse: (lines: readonly string[]) => Result,
): Promise<Result | undefined> {
  const request =
    'the command of each node as you would run it on this machine, and then any commands that join the nodes. An empty line ends the list.';
  const introduction =
    found.length === 0
      ? `No file says how to start a cluster. Enter ${request}`
      : `Found this way to start the cluster:\n${formatList(found)}\nPress Enter to accept it. Otherwise enter ${request}`;
  return askUntilParsed(introduction, (text) => readList(ask, text, 'Command'), parse);
}

/** Asks for a write and a read. Resolves with undefined if the user enters none. */
export function askForCalls<Result>(
  ask: Ask,
  found: readonly string[],
  parse: (lines: readonly string[]) => Result,
): Promise<Result | undefined> {
  const request =
    "a command that writes a value, and one that reads the same key. Use curl, redis-cli, echo … | nc, or the service's own client (echo … | client, if it is interactive).";
  const introduction =
    found.length === 0
      ? `No file shows a write and a read. Press Enter to skip this. Otherwise enter ${request}`
      : `Found these requests:\n${formatList(found)}\nPress Enter to accept them. Otherwise enter ${request}`;
  const read = async (text: string): Promise<readonly string[]> => {
    const write = await ask(`\n${text}\nWrite: `);
    return isAcceptance(write)
      ? []
      : [isRejection(write) ? await ask('Write: ') : write, await ask('Read: ')];
  };
  return askUntilParsed(introduction, read, parse);
}

/** Asks for the client port of each node. Resolves with undefined if the user accepts the guess. */
export function askForPorts(
  ask: Ask,
  guess: readonly number[],
): Promise<readonly number[] | undefined> {
  const read = async (text: string): Promise<readonly string[]> => {
    const answer = await ask(`\n${text}\nPorts [${guess.join(' ')}]: `);
    return isAcceptance(answer) ? [] : [answer];
  };
  return askUntilParsed('On which port does each node serve clients?', read, ([answer = '']) => {
    const ports = (answer.match(portNumber) ?? []).map(Number);
    if (ports.length === guess.length && new Set(ports).size === ports.length) return ports;
    throw new UsageError(`expected ${guess.length} different ports, got "${answer}"`);
  });
}

/** Asks which tier of a Compose file to test, if it has several. */
export async function askForTier(
  tiers: readonly (readonly string[])[],
  ask: Ask | undefined,
): Promise<number | undefined> {
  if (tiers.length < 2 || ask === undefined) return undefined;
  const choices = tiers.map((tier, at) => `  ${at + 1}. ${tier.join(', ')}\n`).join('');
  const chosen = Number(await ask(`Which services are the nodes to test?\n${choices}Number: `)) - 1;
  return tiers[chosen] === undefined ? undefined : chosen;
}

/** Repeats a question with the reason why its answer was not understood. */
async function askUntilParsed<Result>(
  introduction: string,
  read: (text: string) => Promise<readonly string[]>,
  parse: (lines: readonly string[]) => Result,
): Promise<Result | undefined> {
  let text = introduction;
  for (let attempt = 1; ; attempt++) {
    const lines = await read(text);
    if (lines.length === 0) return undefined;
    try {
      return parse(lines);
    } catch (error) {
      if (!(error instanceof UsageError) || attempt === maxAttempts) throw error;
      text = `Please try again: ${error.message}`;
    }
  }
}

async function readList(ask: Ask, text: string, label: string): Promise<readonly string[]> {
  const lines: string[] = [];
  let answer = await ask(`\n${text}\n${label} 1: `);
  while (!isAcceptance(answer)) {
    if (!isRejection(answer)) lines.push(answer);
    answer = await ask(`${label} ${lines.length + 1}: `);
  }
  return lines;
}

function isAcceptance(answer: string): boolean {
  return ['', 'y', 'yes'].includes(answer.toLowerCase());
}

function isRejection(answer: string): boolean {
  return ['n', 'no'].includes(answer.toLowerCase());
}

function formatList(lines: readonly string[]): string {
  return lines.map((line) => `  ${line}`).join('\n');
}
