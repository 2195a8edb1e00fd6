import { appendFile, stat } from 'node:fs/promises';
import { messageOf } from '../../../core/message-of.ts';
import { clip, revealHiddenCharacters } from '../../../core/visible-text.ts';

/** A GitHub Actions annotation. */
export interface Notice {
  readonly level: 'error' | 'warning' | 'notice';
  readonly title: string;
  readonly message: string;
  readonly file?: string;
  /** One-based. */
  readonly line?: number;
}

export interface GitHubOutput {
  readonly notices: readonly Notice[];
  /** Markdown for the job summary. */
  readonly summary: string;
}

/** GitHub shows at most this many annotations per level and step. */
const maxNotices = 10;
/** GitHub discards a step summary that is larger. */
export const summaryLimitBytes = 1024 * 1024;

interface GitHubEnvironment {
  readonly GITHUB_ACTIONS?: string | undefined;
  readonly GITHUB_STEP_SUMMARY?: string | undefined;
}

export function isGitHubActions(environment: GitHubEnvironment = process.env): boolean {
  return environment.GITHUB_ACTIONS === 'true';
}

/**
 * Prints annotations and appends the job summary, if dtest runs in GitHub Actions. Annotations go
 * to standard error, which GitHub also reads, so that `--json` output stays valid. A failure to
 * write the summary is only a warning.
 */
export async function publishToGitHub(
  { notices, summary }: GitHubOutput,
  environment: GitHubEnvironment = process.env,
  print: (line: string) => void = (line) => void process.stderr.write(`${line}\n`),
): Promise<void> {
  if (!isGitHubActions(environment)) return;
  for (const level of ['error', 'warning', 'notice'] as const) {
    const ofLevel = notices.filter((notice) => notice.level === level);
    for (const notice of ofLevel.slice(0, maxNotices)) print(formatAnnotation(notice));
  }
  const path = environment.GITHUB_STEP_SUMMARY ?? '';
  if (path === '') return;
  try {
    const found = await stat(path).catch(() => null);
    const text = truncateSummary(summary, summaryLimitBytes - (found?.size ?? 0));
    if (text !== '') await appendFile(path, text);
  } catch (error) {
    const why = messageOf(error);
    print(
      formatAnnotation({ level: 'warning', title: 'dtest', message: `no step summary: ${why}` }),
    );
  }
}

/**
 * Formats a workflow command: `::error file=…,line=…,title=…::message`. Values are percent-encoded
 * as in GitHub's toolkit (`core/src/command.ts`).
 */
export function formatAnnotation({ level, title, message, file, line }: Notice): string {
  const properties = [
    ...(file === undefined ? [] : [`file=${escapeProperty(file)}`]),
    ...(file === undefined || line === undefined ? [] : [`line=${line}`]),
    `title=${escapeProperty(clip(title, 200))}`,
  ];
  return `::${level} ${properties.join(',')}::${escapeData(clip(message, 4000))}`;
}

function escapeData(text: string): string {
  const encoded = text.replaceAll('%', '%25').replaceAll('\r', '%0D').replaceAll('\n', '%0A');
  return revealHiddenCharacters(encoded);
}

function escapeProperty(text: string): string {
  return escapeData(text).replaceAll(':', '%3A').replaceAll(',', '%2C');
}

const truncationNote = '\n\n…truncated: a job summary is limited to 1 MiB.\n';

/** Truncates text to the whole lines that fit in `roomBytes`. The result ends with a newline. */
export function truncateSummary(text: string, roomBytes: number): string {
  const whole = text.endsWith('\n') ? text : `${text}\n`;
  if (Buffer.byteLength(whole) <= roomBytes) return whole;
  const room = roomBytes - Buffer.byteLength(truncationNote);
  if (room <= 0) return '';
  const bytes = Buffer.from(whole).subarray(0, room);
  const end = bytes.lastIndexOf('\n');
  return end < 0 ? '' : `${bytes.subarray(0, end).toString('utf8')}${truncationNote}`;
}
