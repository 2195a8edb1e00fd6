// What subjects of all kinds have in common: their logs, their crashes and their detector's reports.
import type { Subject } from '../case.ts';
import type { Host, Program } from '../world/program.ts';
import { NoteService } from './note-service.ts';
import { ReplicatedService } from './replicated-service.ts';

/** A crash or a race occurs at this update of a cluster, which comes after dtest's baseline. */
const fatalUpdate = 20;

/** This many copies of a detector's report fill more than 1 MB. */
const floodCopies = 2500;

const panic = `panic: runtime error: index out of range [4] with length 4

goroutine 18 [running]:
main.(*Server).update(0xc000112000)
\t/src/subject/server.go:88 +0x1d4
created by main.main in goroutine 1
\t/src/subject/main.go:31 +0x5c`;

function formatRaceReport(method: string, line: number): string {
  const access = (what: string, goroutine: number): string =>
    `${what} at 0x00c000124018 by goroutine ${goroutine}:
  main.(*Server).${method}()
      /src/subject/server.go:${line} +0x64
  main.(*Server).ServeHTTP()
      /src/subject/server.go:20 +0x1c4
  net/http.serverHandler.ServeHTTP()
      /usr/local/go/src/net/http/server.go:3340 +0x2a1`;
  const rule = '='.repeat(18);
  return `${rule}\nWARNING: DATA RACE\n${access('Write', 8)}\n\n${access('Previous write', 7)}\n${rule}`;
}

/** `hasKnownRace` adds a data race that is not the subject's bug, and so counts as no damage. */
export function createProgram(host: Host, { kind }: Subject, hasKnownRace: boolean): Program {
  const program: Program =
    kind === 'service' ? new NoteService(host) : new ReplicatedService(host, kind);
  let updates = 0;
  return {
    respond(node, request) {
      if (request.target === '/health') return { status: 200, body: { isReady: true } };
      if (request.method === 'GET') return program.respond(node, request);
      updates++;
      if (updates === fatalUpdate) reportRaces(host, node, hasKnownRace);
      if (updates === fatalUpdate && host.bug === 'crash') {
        host.recordDamage({ kind: 'shown', summary: 'a process panicked', node });
        host.crash(node, panic);
        return undefined;
      }
      return program.respond(node, request);
    },
    onStart(node) {
      for (const message of listStartMessages(host)) host.log(node, message);
      program.onStart?.(node);
    },
    onExit: (node, how) => program.onExit?.(node, how),
    onChange: () => program.onChange?.(),
    onEnd: () => program.onEnd?.(),
  };
}

/** The race of the bug comes between two series of reports of the known one. */
function reportRaces(host: Host, node: string, hasKnownRace: boolean): void {
  const copies = host.has('log-flood') ? floodCopies : 1;
  const known = hasKnownRace ? repeatLines(formatRaceReport('countRequest', 41), copies) : [];
  const own = host.bug === 'data-race' ? formatRaceReport('update', 88) : [];
  const reports = [known, own, known].flat();
  if (reports.length === 0) return;
  host.log(node, reports.join('\n'));
  host.recordEvent('raced', node);
  if (host.bug === 'data-race')
    host.recordDamage({ kind: 'shown', summary: 'a data race was reported', node });
}

function repeatLines(lines: string, copies: number): string {
  return `${lines}\n`.repeat(copies).trimEnd();
}

function listStartMessages(host: Host): string[] {
  return [
    'INFO listening',
    host.has('log-flood') && repeatLines('DEBUG loaded a segment', floodCopies),
    host.has('logs-signal-names') && 'INFO handlers installed for SIGTERM, SIGSEGV',
    host.has('logs-handled-errors') &&
      'ERROR cannot read the optional file tuning.conf: no such file; using the defaults',
    host.has('logs-refused-allocation') &&
      '==7==WARNING: AddressSanitizer failed to allocate 0x10000000000 bytes',
  ].filter((message) => message !== false);
}
