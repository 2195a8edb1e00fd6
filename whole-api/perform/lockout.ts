// Notices that a generated request has revoked the credentials or shut the service down, after which a run
// would only compare refusals.
import { type ApiAnswer, isAccepted } from '../../core/api/description.ts';

/** An operation that logs in may answer 401, and one that streams may hang, but several in a row do not. */
const minFailing = 4;
/** A service may accept another write while it shuts down. */
const maxSuspects = 2;

export class LockoutWatch {
  #suspects: readonly string[] = [];
  #status = 0;
  /** The operations that have got that status since any got another one. */
  readonly #failing = new Set<string>();

  /** Takes the answer to a write. Returns a sentence with a remedy if no write gets through any more. */
  add(operation: string, answer: ApiAnswer): string | undefined {
    if (answer.status !== this.#status) this.#failing.clear();
    this.#status = answer.status;
    if (isAccepted(answer))
      this.#suspects = [...this.#suspects.filter((each) => each !== operation), operation].slice(
        -maxSuspects,
      );
    if (answer.status === 0 || answer.status === 401) this.#failing.add(operation);
    if (this.#suspects.length === 0 || this.#failing.size < minFailing) return undefined;
    return answer.status === 0
      ? this.blame('no write got an answer')
      : advise('every write got status 401', this.#suspects);
  }

  /** Adds the last accepted writes to a clause, and the first that then had no answer. */
  blame(effect: string): string {
    return advise(effect, [...new Set([...this.#suspects, ...this.#failing.values().take(1)])]);
  }
}

function advise(effect: string, suspects: readonly string[]): string {
  return `${effect} after ${suspects.join(', ')}; if one of them is meant to do that, list it in \`api.without\``;
}
