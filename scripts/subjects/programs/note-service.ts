import type { JsonObject } from '../../../core/json.ts';
import { rngOf } from '../../../core/math/rng.ts';
import type { Request, Response } from '../world/http.ts';
import type { Host, Program } from '../world/program.ts';
import { type Note, NoteDatabase } from './note-database.ts';
import { formatDocument } from './note-formats.ts';

const pageSize = 3;
const slowWriteMs = 2700;
/** With `lost-update`, the time between the read and the write of a counter. */
const raceWindowMs = 5;

const notFound: Response = { status: 404, body: { error: 'no such note' } };
const invalid: Response = {
  status: 400,
  body: { error: 'each field must be a text that is not empty' },
};

/** A service with an API: notes that can be created, changed, liked and deleted, and one object of settings. */
export class NoteService implements Program {
  readonly #host: Host;
  readonly #database: NoteDatabase;
  /** A random number of each process, which is its name and decides the order of its lists. */
  readonly #processSeeds = new Map<string, number>();
  readonly #cachedThemes = new Map<string, string>();

  constructor(host: Host) {
    this.#host = host;
    this.#database = new NoteDatabase(host);
  }

  respond(node: string, request: Request): Promise<Response> | Response {
    const { method, segments, body } = request;
    const [resource, id, part] = segments;
    if (resource === 'settings')
      return method === 'GET' ? this.#readSettings(node) : this.#writeSettings(node, body);
    if (id === undefined)
      return method === 'GET' ? this.#list(node, request) : this.#create(node, body);
    const note = this.#database.notes.get(id);
    if (note === undefined) return notFound;
    if (part === 'likes') return this.#like(node, note);
    if (method === 'GET') return this.#read(node, note);
    if (method === 'PUT') return this.#update(node, note, body);
    this.#database.notes.delete(id);
    return { status: 204 };
  }

  onStart(node: string): void {
    this.#processSeeds.set(node, this.#host.rng.int(0, 2 ** 31));
  }

  onExit(node: string, how: string): void {
    this.#cachedThemes.delete(node);
    this.#database.recover(how === 'stopped');
  }

  #readSettings(node: string): Response {
    const host = this.#host;
    const stored = this.#database.settings.theme;
    const theme =
      host.bug === 'stale-cache' ? this.#cachedThemes.getOrInsert(node, stored) : stored;
    if (theme !== stored) this.#recordWrongAnswer(node, 'a replica returned old settings');
    const { updatedAt = host.formatBootTime(node) } = this.#database.settings;
    const stamp = host.has('timestamps') && { updatedAt };
    return formatDocument(host, this.#wrap(node, { theme, ...stamp }), {});
  }

  #writeSettings(node: string, { theme }: JsonObject): Response {
    if (!isText(theme)) return invalid;
    this.#database.settings = { theme, updatedAt: this.#host.formatNow() };
    this.#cachedThemes.set(node, theme);
    return { status: 200, body: this.#wrap(node, { theme }) };
  }

  #list(node: string, { query }: Request): Response {
    const host = this.#host;
    const listed = [...this.#database.notes.values()].filter((note) => note.isListed);
    if (host.bug === 'write-breaks-read' && listed.some((note) => note.likes > 0))
      return this.#fail(node);
    const ordered = host.has('any-order')
      ? rngOf(this.#processSeeds.get(node) ?? 0).shuffle(listed)
      : listed;
    const first = Number(/\bcursor=at-(\d+)/.exec(query)?.[1] ?? 0);
    const end = host.has('pages') ? first + pageSize : Infinity;
    const items = ordered.slice(first, end).map((note) => this.#describe(node, note));
    const headers = end < ordered.length ? { link: `</notes?cursor=at-${end}>; rel="next"` } : {};
    const name = host.has('instance-name') && { servedBy: `web-${this.#processSeeds.get(node)}` };
    return formatDocument(host, this.#wrap(node, { items, ...name }), headers);
  }

  async #create(node: string, { title, label }: JsonObject): Promise<Response> {
    const host = this.#host;
    if (!isText(title) || !isText(label)) return invalid;
    const note = this.#database.insert(this.#toStoredTitle(node, title), label);
    const created = { status: 201, body: this.#wrap(node, this.#describe(node, note)) };
    if (host.has('slow-writes')) await host.clock.sleep(slowWriteMs);
    const headers = { location: `/notes/${note.id}` };
    if (host.has('see-other')) return { status: 303, headers };
    return host.has('found') ? { status: 302, headers } : created;
  }

  #read(node: string, note: Note): Response {
    const headers = this.#host.has('label-in-header')
      ? { 'x-label': encodeURIComponent(note.label.toWellFormed()) }
      : {};
    return formatDocument(this.#host, this.#wrap(node, this.#describe(node, note)), headers);
  }

  #update(node: string, note: Note, { title }: JsonObject): Response {
    if (!isText(title)) return invalid;
    if (this.#host.bug === 'update-always-fails') return this.#fail(node);
    note.title = this.#toStoredTitle(node, title);
    note.updatedAt = this.#host.formatNow();
    return { status: 200, body: this.#wrap(node, this.#describe(node, note)) };
  }

  async #like(node: string, note: Note): Promise<Response> {
    const before = note.likes;
    if (this.#host.bug === 'lost-update') await this.#host.clock.sleep(raceWindowMs);
    if (note.likes !== before) this.#recordWrongAnswer(node, 'a like was lost');
    note.likes = before + 1;
    return { status: 200, body: this.#wrap(node, { likes: note.likes }) };
  }

  #toStoredTitle(node: string, title: string): string {
    if (this.#host.bug !== 'truncated-title') return title;
    this.#recordWrongAnswer(node, 'a title was truncated');
    return title.slice(0, -1);
  }

  #describe(node: string, { id, title, label, likes, updatedAt }: Note): JsonObject {
    const host = this.#host;
    // Without a read of its own, a note has no headers.
    const isLabelInHeader = host.has('label-in-header') && !host.has('list-only');
    return {
      id,
      title,
      likes,
      ...(!isLabelInHeader && { label }),
      ...(host.has('timestamps') && { updatedAt }),
      ...(host.has('links-on-port-80') && { url: `${host.formatOrigin(node)}/notes/${id}` }),
    };
  }

  #wrap(node: string, fields: JsonObject): JsonObject {
    const host = this.#host;
    return {
      ...fields,
      ...(host.has('boot-time') && { bootTime: host.formatBootTime(node) }),
      ...(host.has('request-time') && { now: host.formatNow() }),
    };
  }

  #fail(node: string): Response {
    this.#recordWrongAnswer(node, 'a valid request got status 500');
    return { status: 500, body: { error: 'internal error' } };
  }

  #recordWrongAnswer(node: string, summary: string): void {
    this.#host.recordDamage({ kind: 'shown', summary, node });
  }
}

function isText(value: unknown): value is string {
  return typeof value === 'string' && value !== '';
}
