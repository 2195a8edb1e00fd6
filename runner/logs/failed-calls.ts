// The simulator labels each line of a node's output with the time, and adds notes of its own. They
// tell which process printed a line, and whether a fault had made one of its calls fail by then.

const timeLabel = /^-?\d+\.\d{6} \| /;
const note = /^-?[\d.]+ \| \[dtest\] (?:started|injected error: (.+))$/;

export function isProcessNote(line: string): boolean {
  return note.test(line);
}

/** Creates a function that takes each line of a log, and returns the failed call that preceded it. */
export function createFailedCallTracker(): (line: string) => string | undefined {
  let inProcess: string | undefined;
  let inAnyProcess: string | undefined;
  return (line) => {
    // The node's log files follow its output, and do not say which process wrote them.
    if (!timeLabel.test(line)) return inAnyProcess;
    const match = note.exec(line);
    if (match !== null) inProcess = match[1];
    inAnyProcess ??= inProcess;
    return inProcess;
  };
}
