// cspell:ignore SEGV ABRT egmentation munmap newosproc badarith badarg badfun badarity undef
// Tells a defect from a deliberate exit. A program may answer a failed call with any exit code, an
// abort or an exception of its own, but it does not choose to be stopped by the hardware or its runtime.
//
// No list of a runtime's errors can be complete. So an end does not count as an answer to a failed call
// because it is missing here, but because its report names the error of that call.
import { raceReport, sanitizerReport } from '../../checkers/log-patterns.ts';

/** Linux's numbers. A shell, Docker and the simulator report a signal as its number plus 128. */
const signalsByCode: ReadonlyMap<number, string> = new Map([
  [128 + 4, 'SIGILL'],
  [128 + 5, 'SIGTRAP'],
  [128 + 6, 'SIGABRT'],
  [128 + 7, 'SIGBUS'],
  [128 + 8, 'SIGFPE'],
  [128 + 11, 'SIGSEGV'],
]);

interface ExitStatus {
  readonly code?: number | null | undefined;
  readonly signal?: string | null | undefined;
}

/** Returns the signal that ended a process, also if only its exit code shows that it crashed. */
export function findSignal({ code, signal }: ExitStatus): string | undefined {
  return signal ?? signalsByCode.get(code ?? 0);
}

/** Whether the processor stopped a process at an instruction that it could not execute. */
export function isHardwareFault(status: ExitStatus): boolean {
  return ['SIGSEGV', 'SIGBUS', 'SIGFPE', 'SIGILL'].includes(findSignal(status) ?? '');
}

/** Whether a process ended itself with `abort` or a trap. */
export function isAbort(status: ExitStatus): boolean {
  return ['SIGABRT', 'SIGTRAP'].includes(findSignal(status) ?? '');
}

/**
 * EIO and ENOSPC, which a failing disk returns, and EROFS, which a real file system returns afterwards.
 * Any of them will do, because libraries translate them: LMDB reports a short write as EIO.
 */
const diskErrorSpellings = [
  /\b(?:EIO|ENOSPC|EROFS)\b/i,
  // The messages of `strerror` in glibc and musl, which Go and libuv print in lower case.
  /\b(?:input\/output error|I\/O error|no space left on device|read-only file system)\b/i,
  /\b(?:errno|error|error code|error number|returned)[ :="]+-?(?:5|28|30)\b/i,
  // Java drops the number of a failed `FileDescriptor.sync`.
  /\bSyncFailedException\b/,
];

/** Whether a line names an error that a fault of the disk causes, by its symbol, message or number. */
export function namesDiskError(line: string): boolean {
  return diskErrorSpellings.some((spelling) => spelling.test(line));
}

/**
 * Go and UBSan use these words, also for an error that the process survives, as `net/http` does in a
 * handler. Neither continues with an error of the disk, as a program that prints a `std::runtime_error` does.
 */
export function reportsRuntimeError(line: string): boolean {
  const at = line.indexOf('runtime error: ');
  return at >= 0 && !namesDiskError(line.slice(at));
}

/** Go catches SIGBUS, reports it, and exits with code 2. */
export function reportsBusError(line: string): boolean {
  return line.startsWith('[signal SIGBUS: ');
}

/** The reports of shells, and of the checks of glibc's heap and stack. */
const memoryReport =
  /\bSIGSEGV\b|[Ss]egmentation fault|double free|^(?:free|malloc|realloc|munmap_chunk)\(\): |^corrupted (?:size|double-linked)|^\*\*\* .* detected \*\*\*/;

/** Whether a single line of a log reports a memory error, a data race or undefined behavior. */
export function reportsDefect(line: string): boolean {
  return (
    reportsRuntimeError(line) ||
    [raceReport, sanitizerReport, memoryReport].some((each) => each.test(line))
  );
}

// `fetch` reports a network error as a TypeError.
const ofNode = String.raw`TypeError(?!: (?:fetch failed|terminated))|RangeError(?!: Array buffer allocation failed)|ReferenceError`;
const ofJava = String.raw`java\.(?:lang|util)\.(?:NullPointer|\w*IndexOutOfBounds|ClassCast|Arithmetic|NegativeArraySize|ConcurrentModification|StackOverflow)`;
/**
 * Most of Rust's panics name their caller's line, so only their wording tells them from a `panic!` of the
 * program. Those that name a line of `core` or `alloc` need none, because these libraries do no I/O.
 * The exception is `function.rs`, through which a program may call its own `unwrap`.
 */
const ofRust = [
  /panicked at \/rustc\/\w+\/library\/(?:core|alloc)\/src\/(?!ops\/function\.rs)/,
  /index out of bounds|index \(is \d+\) should be|mid > len|is not a char boundary/,
  /out of range for slice|slice index starts at|does not match destination slice length/,
  /`Option::unwrap\(\)` on a `None`|already (?:mutably )?borrowed/,
  /attempt to .*(?:overflow|by zero|divisor of zero)|has overflowed its stack/,
  /null pointer dereference occurred|misaligned pointer dereference|unsafe precondition\(s\) violated/,
];
const ofPython = '(?:Attribute|Type|Index|Key|Name|UnboundLocal|ZeroDivision|Recursion)Error';

/**
 * For each language, the errors that the runtime itself raises for a wrong program. They are matched
 * against the messages of an uncaught exception and of all its causes. A lack of
 * memory or threads is not among them, because a fault can cause that.
 */
export const runtimeErrors = {
  go: /^\t?panic: (?:runtime error: |interface conversion: |assignment to entry in nil map|(?:close of|send on) \w+ channel|sync: (?:negative )?WaitGroup )|^fatal error: (?!.*(?:out of memory|cannot allocate|newosproc))/,
  node: new RegExp(String.raw`^(?:${ofNode})\b`),
  java: new RegExp(`^(?:Exception in thread "[^"]*"|Caused by:|Suppressed:) ${ofJava}`),
  rust: new RegExp(ofRust.map(({ source }) => source).join('|')),
  python: new RegExp(String.raw`^${ofPython}\b`),
  cpp: /instance of 'std::(?:out_of_range|length_error|bad_(?:optional_access|variant_access|any_cast|cast|function_call|weak_ptr))'/,
  erlang: /[{(,](?:badarith|badarg|badfun|badarity|undef),/,
} as const;

/** A logger may put anything before an error, or wrap it in JSON. Its name alone may be a part of the source. */
const caughtError = new RegExp(
  String.raw`\b(?:${ofNode}|${ofPython}(?<!TypeError))(?: \[\w+\])?: \S|\b${ofJava}`,
);

/** Whether a line reports an error of a wrong program that the program has caught, in any language. */
export function reportsCaughtDefect(line: string): boolean {
  return (
    caughtError.test(line) ||
    [runtimeErrors.rust, runtimeErrors.erlang].some((each) => each.test(line))
  );
}
