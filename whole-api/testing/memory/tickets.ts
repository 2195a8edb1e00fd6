// A service of tickets with random identifiers. Its behaviors concern what a restart, a replica or a crash changes.
import { hash } from 'node:crypto';
import { join } from 'node:path';
import type { ApiAnswer } from '../../../core/api/description.ts';
import type { Json } from '../../../core/json.ts';
import type { ApiDefinition } from '../../../index.ts';
import type { Machine, Program, Request } from './machine.ts';
import type { Service } from './run-service.ts';

export type TicketBehavior =
  /** A restart clears the field `urgent`. */
  | 'forgets-flag'
  /** One restart in three does so. */
  | 'forgets-flag-by-chance'
  /** The answer to a new ticket says whether the process has started with data. */
  | 'reports-warmth'
  /** A restart clears the field `title`. */
  | 'forgets-title'
  /** A ticket shows a hash of `urgent` too. */
  | 'shows-digest'
  /** It saves only before a graceful stop. */
  | 'saves-late'
  | 'never-syncs'
  /** It saves a new ticket before that has its title. */
  | 'tears'
  /** A restart derives the next number from the tickets that are left. */
  | 'recounts'
  /** A ticket shows only its remaining lifetime. */
  | 'expires'
  /** A restart begins each lifetime again. */
  | 'renews'
  /** The list is empty for a minute after a restart. */
  | 'warms-up'
  /** A ticket shows a token that changes with each start and each minute. */
  | 'rotates-token'
  /** It answers only with errors once it has restarted with data. */
  | 'breaks'
  /** It refuses half of all new tickets. */
  | 'refuses-by-chance'
  /** The second new ticket shuts it down. */
  | 'quits'
  /** The other nodes do not show `urgent`. */
  | 'replica-lacks-flag'
  /** No read shows a ticket. */
  | 'hides-tickets';

interface Ticket {
  id: string;
  createdMs: number;
  urgent: boolean;
  title?: Json;
}

interface State {
  readonly tickets: Record<string, Ticket>;
  issued: number;
}

const lifetimeMs = 3_630_000;
const notFound: ApiAnswer = { status: 404, body: null };

export function createTickets(
  behaviors: readonly TicketBehavior[],
  api: Partial<ApiDefinition> = {},
): Service {
  const description = join(import.meta.dirname, '../tickets.yaml');
  return {
    api: { description, accept: ['[*, *]'], ...api },
    start: (machine) => new Tickets(machine, new Set(behaviors)),
  };
}

class Tickets implements Program {
  readonly #machine: Machine;
  readonly #behaviors: ReadonlySet<TicketBehavior>;
  readonly #state: State;
  readonly #startMs: number;
  readonly #hasStartedWithData: boolean;

  constructor(machine: Machine, behaviors: ReadonlySet<TicketBehavior>) {
    this.#machine = machine;
    this.#behaviors = behaviors;
    this.#state = (machine.load() as State | undefined) ?? { tickets: {}, issued: 0 };
    this.#startMs = machine.nowMs();
    const tickets = Object.values(this.#state.tickets);
    this.#hasStartedWithData = tickets.length > 0;
    if (behaviors.has('recounts')) this.#state.issued = tickets.length;
    const isUnlucky = behaviors.has('forgets-flag-by-chance') && machine.rng.float() < 1 / 3;
    for (const ticket of tickets) {
      if (behaviors.has('forgets-flag') || isUnlucky) ticket.urgent = false;
      if (behaviors.has('forgets-title')) ticket.title = null;
      if (behaviors.has('renews')) ticket.createdMs = this.#startMs;
    }
  }

  respond({ node, method, path: [resource, id], body }: Request): ApiAnswer {
    if (this.#behaviors.has('breaks') && this.#hasStartedWithData)
      return { status: 503, body: null };
    if (resource === 'status')
      return succeed({ uptime: this.#getUptimeMs(), process: this.#startMs });
    if (resource === 'draw') return succeed({ id: this.#drawTicketId() });
    if (method === 'POST') return this.#create(body.title ?? null, body.urgent === true);
    if (id === undefined) return succeed(this.#list(node));
    const ticket = this.#state.tickets[id];
    if (ticket === undefined || this.#behaviors.has('hides-tickets')) return notFound;
    if (method === 'DELETE') {
      Reflect.deleteProperty(this.#state.tickets, id);
      this.#save();
    }
    return succeed(this.#show(ticket, node));
  }

  onStop(): void {
    this.#machine.write(this.#state);
  }

  #create(title: Json, urgent: boolean): ApiAnswer {
    const { tickets } = this.#state;
    if (this.#behaviors.has('refuses-by-chance') && this.#machine.rng.float() < 0.5)
      return notFound;
    if (this.#behaviors.has('quits') && Object.keys(tickets).length > 0) this.#machine.exit(0);
    const ticket: Ticket = { id: this.#machine.drawId(), createdMs: this.#machine.nowMs(), urgent };
    tickets[ticket.id] = ticket;
    if (this.#behaviors.has('tears')) this.#save();
    ticket.title = title;
    const number = ++this.#state.issued;
    this.#save();
    const warmth = this.#behaviors.has('reports-warmth') && { isWarm: this.#hasStartedWithData };
    return succeed({ id: ticket.id, number, ...warmth });
  }

  #drawTicketId(): Json {
    const ids = Object.keys(this.#state.tickets);
    return ids.length === 0 ? null : this.#machine.rng.pick(ids);
  }

  #list(node: string): Json {
    const tickets = Object.values(this.#state.tickets);
    const isCold = this.#hasStartedWithData && this.#getUptimeMs() < 60_000;
    if (this.#behaviors.has('hides-tickets') || (this.#behaviors.has('warms-up') && isCold))
      return [];
    if (this.#behaviors.has('expires') || this.#behaviors.has('shows-digest'))
      return tickets.length;
    return this.#machine.rng.shuffle(tickets).map((ticket) => this.#showFields(ticket, node));
  }

  #show(ticket: Ticket, node: string): Json {
    if (this.#behaviors.has('expires')) {
      const leftMs = ticket.createdMs + lifetimeMs - this.#machine.nowMs();
      return { minutesLeft: Math.floor(leftMs / 60_000) };
    }
    const minute = Math.floor(this.#getUptimeMs() / 60_000);
    return {
      ...(this.#behaviors.has('shows-digest') && { digest: hash('sha256', `${ticket.urgent}`) }),
      ...(this.#behaviors.has('rotates-token') && { token: `t${this.#startMs}-${minute}` }),
      ...this.#showFields(ticket, node),
    };
  }

  #showFields({ id, title = null, urgent }: Ticket, node: string): Record<string, Json> {
    const lacksFlag = this.#behaviors.has('replica-lacks-flag') && node !== 'n1';
    return { id, title, urgent: urgent && !lacksFlag };
  }

  #save(): void {
    if (this.#behaviors.has('saves-late')) return;
    this.#machine.write(this.#state);
    if (!this.#behaviors.has('never-syncs')) this.#machine.sync();
  }

  #getUptimeMs(): number {
    return this.#machine.nowMs() - this.#startMs;
  }
}

function succeed(body: Json): ApiAnswer {
  return { status: 200, body };
}
