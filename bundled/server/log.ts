/** The server's logger. It writes one JSON line per message to standard output. */
export type Log = (
  level: 'info' | 'warn' | 'error',
  message: string,
  fields?: Readonly<Record<string, unknown>>,
) => void;

/** Writes a log record to standard output as one line of JSON. */
export const stdoutLog: Log = (level, message, fields) => {
  const time = new Date().toISOString();
  process.stdout.write(`${JSON.stringify({ time, level, message, ...fields })}\n`);
};
