/** Reports one line of progress to the user. */
export type Report = (message: string) => void;

/** Reports the work once, and runs it. The progress display shows that it continues. */
export function withProgress<Result>(
  what: string,
  report: Report,
  work: () => Promise<Result>,
): Promise<Result> {
  report(`${what} …`);
  return work();
}
