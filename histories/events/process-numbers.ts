import type { Json } from '../../core/json.ts';

/**
 * Assigns an integer to every process of a file: its own if it has one, otherwise the next unused
 * one.
 */
export interface ProcessNumbers {
  /** Takes an integer or a name, and whether the event is an invocation. */
  of(process: Json, isInvocation: boolean): number;
  /** Describes the numbers of named clients; null if no client has a name. */
  guesses(): string | null;
}

/** The maximum number of names in that description. */
const maxListed = 8;

/**
 * Creates the mapping from a file's process identifiers to numbers. A numeric string counts as a
 * number. A named process gets an unused number. If a later process has that number, it is
 * renumbered too.
 */
export function createProcessNumbers(): ProcessNumbers {
  const byName = new Map<string, number>();
  const assigned = new Set<number>();
  const clients = new Set<string>();
  const moved = new Map<number, number>();
  let highest = -1;

  const ofNumber = (process: number): number => {
    const known = moved.get(process);
    if (known !== undefined) return known;
    const number = assigned.has(process) ? highest + 1 : process;
    if (number !== process) {
      moved.set(process, number);
      assigned.add(number);
    }
    highest = Math.max(highest, number);
    return number;
  };

  return {
    of(process, isInvocation) {
      if (typeof process === 'number' && byName.size === 0) {
        if (process > highest) highest = process;
        return process;
      }
      const number = parseProcessNumber(process);
      if (number !== null) return ofNumber(number);
      const name = typeof process === 'string' ? process : JSON.stringify(process);
      if (isInvocation) clients.add(name);
      let given = byName.get(name);
      if (given === undefined) {
        given = ++highest;
        byName.set(name, given);
        assigned.add(given);
      }
      return given;
    },
    guesses() {
      if (clients.size === 0) return null;
      const listed = [...clients]
        .slice(0, maxListed)
        .map((name) => `${name} ${String(byName.get(name))}`);
      const others = clients.size - listed.length;
      const more = others > 0 ? `, and ${others} more` : '';
      return `named processes were numbered: ${listed.join(', ')}${more}`;
    },
  };
}

function parseProcessNumber(process: Json): number | null {
  if (typeof process === 'number') return process;
  if (typeof process !== 'string' || !/^(?:0|[1-9]\d{0,14})$/.test(process)) return null;
  return Number(process);
}
