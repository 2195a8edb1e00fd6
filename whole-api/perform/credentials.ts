// Notices that a generated request has revoked the credentials, after which a run would only compare refusals.
import { type ApiAnswer, isAccepted } from '../../core/api/description.ts';

/** An operation that logs in may answer 401 to its arguments, but several operations in a row do not. */
const minRefusing = 4;

export class CredentialWatch {
  #lastAccepted: string | undefined;
  readonly #refusing = new Set<string>();

  /** Takes the answer to a write. Returns a sentence with a remedy if the credentials seem to be lost. */
  add(operation: string, answer: ApiAnswer): string | undefined {
    if (answer.status === 401) this.#refusing.add(operation);
    else this.#refusing.clear();
    if (isAccepted(answer)) this.#lastAccepted = operation;
    if (this.#lastAccepted === undefined || this.#refusing.size < minRefusing) return undefined;
    return `after ${this.#lastAccepted}, every write got status 401; if it revokes the credentials, list it in \`api.without\``;
  }
}
