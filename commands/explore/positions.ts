/*
 * Names the statements of a case, so that the same statement has the same name in the next one.
 *
 * "The fifth statement" changes with every poll of a background worker. A position is therefore a
 * label and a count of only the statements with that label. The label has the roles and the shape,
 * and what sets the scenario's statements apart from polls of the same shape: that they mention the
 * case's ID, that they return rows, or for COMMIT, the statement that it commits.
 */
import { createHash } from 'node:crypto';
import {
  type Statement,
  type StatementMoment,
  type StatementReply,
  getCanonicalShape,
} from '../../core/system/statement.ts';

export interface Position {
  readonly label: string;
  /** Starts at 1. */
  readonly occurrence: number;
  /** The label and the occurrence, as a pin has them. */
  readonly name: string;
}

/** Whether a statement belongs to a request, although background work also sends its label. */
export type ClaimTest = (statement: Statement, label: string) => boolean;

const claimMark = ' in request';
const idMark = ' for id';

/** Whether a label is that of a statement that mentions the ID of its case. */
export function mentionsId(label: string): boolean {
  return label.endsWith(idMark);
}

export class Positions {
  readonly #id: number;
  readonly #getRole: (node: string) => string;
  readonly #counts = new Map<string, number>();
  /** By connection, the last statement with rows in its open transaction. */
  readonly #lastEffects = new Map<number, string>();
  readonly #isClaimed: ClaimTest;
  /** The connections whose open transaction has a claimed statement. */
  readonly #claimed = new Set<number>();

  constructor(id: number, getRole: (node: string) => string, isClaimed: ClaimTest = () => false) {
    this.#isClaimed = isClaimed;
    this.#id = id;
    this.#getRole = getRole;
  }

  /** Counts a statement that is about to be sent. */
  countBefore(statement: Statement): Position {
    return this.#count('before', this.getLabel(statement));
  }

  /** Counts a statement that has been answered. */
  countAfter(statement: Statement, reply: StatementReply): Position {
    const hasRows = (reply.rows ?? 0) > 0;
    const label = this.getLabel(statement);
    if (hasRows)
      this.#lastEffects.set(statement.connection, abbreviate(getCanonicalShape(statement)));
    const isDistinct = hasRows && !this.#mentionsId(statement);
    return this.#count('after', isDistinct ? `${label} with rows` : label);
  }

  getLabel(statement: Statement): string {
    const { connection, transaction } = statement;
    const label = this.#getPlainLabel(statement);
    if (transaction === 'idle') this.#claimed.delete(connection);
    if (this.#isClaimed(statement, label)) this.#claimed.add(connection);
    return this.#claimed.has(connection) && !mentionsId(label) ? label + claimMark : label;
  }

  #getPlainLabel(statement: Statement): string {
    const { caller, callee, shape, connection } = statement;
    if (statement.transaction === 'idle') this.#lastEffects.delete(connection);
    const label = `${this.#getRole(caller)}>${this.#getRole(callee)} ${abbreviate(getCanonicalShape(statement))}`;
    if (this.#mentionsId(statement)) return label + idMark;
    const effect = shape.includes(' ') ? undefined : this.#lastEffects.get(connection);
    return effect === undefined ? label : `${label} of ${effect}`;
  }

  #mentionsId({ text, parameters }: Statement): boolean {
    const numbers = [text, ...parameters].join(' ').match(/\d+/g) ?? [];
    return numbers.map(Number).includes(this.#id);
  }

  #count(moment: StatementMoment, label: string): Position {
    const occurrence = (this.#counts.get(`${moment} ${label}`) ?? 0) + 1;
    this.#counts.set(`${moment} ${label}`, occurrence);
    return { label, occurrence, name: formatPosition(label, occurrence) };
  }
}

export function formatPosition(label: string, occurrence: number): string {
  return occurrence === 1 ? label : `${label} #${occurrence}`;
}

const maxShapeLength = 48;

/** Shortens a shape to text that needs no escaping in single quotes. A hash stands for the rest. */
function abbreviate(shape: string): string {
  const plain = shape
    .replaceAll(/[^\w ?(),.*=<>/:{}-]/g, '')
    .replaceAll(/ +/g, ' ')
    .trim();
  if (plain === shape && plain.length <= maxShapeLength) return plain;
  const hash = createHash('sha256').update(shape).digest('hex').slice(0, 4);
  return `${plain.slice(0, maxShapeLength).trimEnd()}~${hash}`;
}
