import type { Host } from '../world/program.ts';

export interface Note {
  readonly id: string | number;
  title: string;
  label: string;
  likes: number;
  updatedAt: string;
  isListed: boolean;
}

interface Settings {
  readonly theme: string;
  /** Absent until they are written. */
  readonly updatedAt?: string;
}

const defaultSettings: Settings = { theme: 'plain' };
/** A database reserves this many numbers of a sequence at once, as PostgreSQL does. */
const reservedIds = 32;

/** The durable state of the service of notes, which all its nodes share, and what its bugs do to that at a restart. */
export class NoteDatabase {
  /** In the order of their creation. */
  notes = new Map<string, Note>();
  settings = defaultSettings;
  readonly #host: Host;
  readonly #issuedIds = new Set<Note['id']>();
  #sequence = 0;

  constructor(host: Host) {
    this.#host = host;
  }

  insert(title: string, label: string): Note {
    const id = this.#createId();
    if (this.notes.has(String(id))) this.#recordDamage('a new note replaced an old one');
    if (this.#issuedIds.has(id))
      this.#host.recordDamage({ kind: 'marginal', summary: 'an identifier was given out twice' });
    this.#issuedIds.add(id);
    const note = { id, title, label, likes: 0, updatedAt: this.#host.formatNow(), isListed: true };
    this.notes.set(String(id), note);
    return note;
  }

  /** Changes the state as the end of a process does. */
  recover(isGraceful: boolean): void {
    const host = this.#host;
    if (host.has('ids-skip') && !isGraceful) this.#sequence += reservedIds;
    const before = this.#formatContent();
    this.#applyBug(isGraceful);
    if (this.#formatContent() !== before) this.#recordDamage('a restart changed the stored data');
  }

  #applyBug(isGraceful: boolean): void {
    const notes = [...this.notes.values()];
    switch (this.#host.bug) {
      case 'lost-field':
        for (const note of notes) note.title = '';
        break;
      case 'lost-label':
        for (const note of notes) note.label = '';
        break;
      case 'lost-list':
        for (const note of notes) note.isListed = false;
        break;
      case 'lost-settings':
        this.settings = defaultSettings;
        break;
      case 'lost-newest':
        if (!isGraceful) this.notes = new Map([...this.notes].slice(0, -1));
        break;
      case 'reversed-list':
        this.notes = new Map([...this.notes].reverse());
        break;
      case 'reused-id':
        this.#sequence = 0;
        break;
      default:
    }
  }

  #createId(): string | number {
    const host = this.#host;
    const number = ++this.#sequence;
    if (host.has('ids-are-hashes')) {
      const drawWord = (): string => host.rng.int(0, 0xffffffff).toString(16).padStart(8, '0');
      return drawWord() + drawWord();
    }
    if (!host.has('ids-in-letters')) return number;
    const toLetter = (digit: string): string =>
      String.fromCodePoint(97 + Number.parseInt(digit, 26));
    return number.toString(26).padStart(4, '0').replaceAll(/./g, toLetter);
  }

  #formatContent(): string {
    return JSON.stringify([this.settings.theme, [...this.notes]]);
  }

  #recordDamage(summary: string): void {
    this.#host.recordDamage({ kind: 'stored', summary });
  }
}
