// The files that a user of dtest would write for a subject.
import { mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { JsonObject } from '../../core/json.ts';
import type { Subject } from './case.ts';
import { describeNoteService } from './programs/note-description.ts';
import { fixedLeaseMs } from './programs/replicated-service.ts';

export const systemFile = './dtest.system.mjs';

/** Creates a temporary project, which is the working directory until the result is disposed of. */
export function enterProject(subject: Subject): Disposable {
  const previous = process.cwd();
  const directory = realpathSync(mkdtempSync(join(tmpdir(), 'dtest-subject-')));
  process.chdir(directory);
  // It marks the root, so that dtest does not ask a repository above the temporary directory.
  writeFileSync('package.json', '{}');
  writeFileSync(systemFile, formatSystemFile(subject));
  if (subject.kind === 'service')
    writeFileSync('openapi.json', JSON.stringify(describeNoteService(subject)));
  return {
    [Symbol.dispose]() {
      process.chdir(previous);
      rmSync(directory, { recursive: true });
    },
  };
}

function formatSystemFile(subject: Subject): string {
  const isService = subject.kind === 'service';
  const fields = {
    name: 'subject',
    command: 'subject',

    ...(isService ? describeService(subject) : describeCluster(subject)),
  };

  const client = isService
    ? ''
    : `client: http(${JSON.stringify(listRequests(subject))}, { notDone: [503] })`;
  return `import { defineSystem, http } from 'dtest';
export default defineSystem({ ...${JSON.stringify(fields)}, ${client} });
`;
}

function describeService({ traits }: Subject): JsonObject {
  return {
    api: './openapi.json',
    ready: 'GET /health',
    nodes: traits.includes('replicas') ? 2 : 1,
    port: traits.includes('links-on-port-80') ? 80 : 8080,
  };
}

function describeCluster({ kind, traits }: Subject): JsonObject {
  return {
    nodes: traits.includes('five-nodes') ? 5 : 3,
    ...(traits.includes('hides-leader')
      ? { ready: 'GET /health' }
      : { leader: 'GET /status -> leader, term' }),
    checkerOptions: {
      ...(kind === 'queue' && { delivery: 'exactly-once', settle: '3s' }),
      ...(traits.includes('fixed-lease') && { lease: `${fixedLeaseMs}ms` }),
    },
  };
}

function listRequests({ kind, traits }: Subject): JsonObject {
  const lease = traits.includes('fixed-lease') ? '{}' : '{"leaseMs": {leaseMs}}';
  return {
    ...((kind === 'store' || traits.includes('also-a-store')) && {
      read: { request: 'GET /read/{key} -> value', absent: 404 },
      write: 'POST /write/{key} {"value": {value}}',
      cas: 'POST /cas/{key} {"from": {from}, "value": {to}}',
    }),
    ...(kind === 'lock' && {
      acquire: `POST /acquire/{key} ${lease} -> value`,
      release: 'POST /release/{key} {"token": {token}}',
    }),
    ...(kind === 'queue' && {
      enqueue: 'POST /enqueue/{key} {"value": {value}}',
      dequeue: { request: 'POST /dequeue/{key} -> value', absent: 404 },
    }),
  };
}
