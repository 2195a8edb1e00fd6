/** The descriptor on which the subreaper reads its request, and writes one report per line. */
export const channelFd = 3;
/** The descriptor that becomes the command's standard error. */
export const logFd = 4;

export interface SpawnRequest {
  readonly command: readonly string[];
  readonly directory: string;
  readonly environment: Readonly<Record<string, string | undefined>>;
}

/** The first report is the command's PID, and the second its status as in wait(2). */
export type SubreaperReport = { readonly pid: number } | { readonly status: number };
