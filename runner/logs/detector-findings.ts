// cspell:ignore gowrap deferwrap
// Says where in the program a detector's report is, and which bug it is.
//
// A bug is identified by the function and the text of the line of each access. The function alone would
// let a known race hide another beside it, and the number of the line would change with every edit above it.
import type { StackFrame } from '../../core/simulation/stacks.ts';
import type { System } from '../../core/system/system.ts';
import type { DetectorReport, ReportedAccess } from '../../core/verdict/detector-report.ts';
import type { FindingDescription } from '../../core/verdict/finding.ts';
import { signatures } from '../../core/verdict/signatures.ts';
import { nameFunction } from './stacks.ts';

/** The log has the others. */
const maxFrames = 32;

/** Marks the frames whose files are in the project, and quotes the first of them in each access. */
export function addSources(
  { kind, accesses }: DetectorReport,
  { readSourceLine }: Pick<System, 'readSourceLine'>,
): DetectorReport {
  const locate = ({ action, stack }: ReportedAccess): ReportedAccess => {
    const lines = stack.map(({ origin, location }) =>
      origin === 'runtime' ? undefined : readSourceLine?.(location),
    );
    const ownAt = lines.findIndex((line) => line !== undefined);
    const source = lines[ownAt]?.text;
    return {
      action,
      stack: stack.slice(0, Math.max(maxFrames, ownAt + 1)).map((frame, at): StackFrame => {
        const { location } = lines[at] ?? {};
        return location === undefined ? frame : { ...frame, location, origin: 'own' };
      }),
      ...(source !== undefined && { source }),
    };
  };
  return { kind, accesses: accesses.map(locate) };
}

/** Returns the parts of a finding that are the same whether or not the process has survived. */
export function classifyReport(
  report: DetectorReport,
): Pick<FindingDescription, 'signature' | 'report'> {
  // Either access of a race may come first, and `n++` is both a read and a write.
  const places = new Set(report.accesses.map(identifyAccess).sort());
  return { signature: signatures.detectorReport(report.kind, ...places), report };
}

/** Such as `data race: write in main.serve at store.go:39, previous read in main.list at list.go:8`. */
export function describeReport({ kind, accesses }: DetectorReport): string {
  return `${kind}: ${accesses.map(describeAccess).join(', ')}`;
}

function describeAccess({ action, stack }: ReportedAccess): string {
  const { first, own = first } = chooseFrames(stack);
  const inner = own === first ? '' : ` (within ${formatFrame(first)})`;
  return `${action} ${own.name === '' ? '' : 'in '}${formatFrame(own)}${inner}`.trim();
}

function formatFrame(frame: StackFrame): string {
  return `${nameFunction(frame)} at ${frame.location}`.trim();
}

function identifyAccess({ stack, source }: ReportedAccess): string {
  const { first, own } = chooseFrames(stack);
  if (own === undefined) {
    // Without debug information, the first frame may be the sanitizer's own `free` or `memcpy`.
    const frames = hasLine(first) ? [first] : stack.slice(0, 3);
    return frames.map(identifyLibraryFrame).join(' from ');
  }
  // Go numbers the closures of a function.
  const name = nameFunction(own).replace(/(?:\.(?:func|gowrap|deferwrap)?\d+)+$/, '');
  const place = `${name || own.location.replace(/:\d+$/, '')} \`${String(source)}\``;
  // One line can reach many bugs in a library.
  return own === first ? place : `${place} at ${nameFunction(first)}`;
}

function identifyLibraryFrame(frame: StackFrame): string {
  return `${nameFunction(frame)} ${frame.location.replace(/^.*\//, '')}`.trim();
}

function hasLine({ location }: StackFrame): boolean {
  return /:\d+$/.test(location);
}

/** `first` is the innermost call that is not the runtime's. Clang's own functions have no lines. */
function chooseFrames(stack: readonly StackFrame[]): {
  first: StackFrame;
  own: StackFrame | undefined;
} {
  const frames = stack.filter(({ origin }) => origin !== 'runtime');
  return {
    first: frames.find(hasLine) ?? frames[0] ?? (stack[0] as StackFrame),
    own: frames.find(({ origin }) => origin === 'own'),
  };
}
