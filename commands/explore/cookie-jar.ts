import { Cookie, cookieCompare, defaultPath, pathMatch } from 'tough-cookie';

/**
 * The cookies of one user at one role (RFC 6265). In production, an application is usually behind a
 * proxy with another scheme, host and path prefix. So the attributes of a cookie tell it from others
 * of its name, but never keep the only one from being sent.
 */
export class CookieJar {
  /** The latest value of each name. A scenario may change it. */
  readonly values = new Map<string, string>();
  /** In the order in which they were set. */
  #cookies: readonly Cookie[] = [];

  /** Stores the `Set-Cookie` headers of the response to a request for `path`. */
  store(lines: readonly string[], path: string): void {
    this.#adoptValues();
    for (const cookie of lines.flatMap((line) => Cookie.parse(line) ?? [])) {
      cookie.path ??= defaultPath(path);
      // `Max-Age` counts from this time.
      cookie.lastAccessed = new Date();
      // One that the scenario has set has no path.
      const isReplaced = (other: Cookie): boolean =>
        other.key === cookie.key &&
        (other.path === null || (other.domain === cookie.domain && other.path === cookie.path));
      this.#cookies = [...this.#cookies.filter((each) => !isReplaced(each)), cookie];
    }
    this.#removeExpired();
  }

  /** Returns the `Cookie` header for `path`. The cookies in `given` replace those of their names. */
  formatHeader(path: string, given = ''): string {
    this.#adoptValues();
    this.#removeExpired();
    const replaced = new Set(given.split(';').map((pair) => pair.split('=')[0]?.trim()));
    const stored = [...Map.groupBy(this.#cookies, ({ key }) => key)].flatMap(([name, cookies]) => {
      if (replaced.has(name)) return [];
      const matching = cookies.filter((each) => pathMatch(path, each.path ?? '/'));
      return matching.length > 0 ? matching.sort(cookieCompare) : cookies.slice(-1);
    });
    return [...stored.map((each) => each.cookieString()), given].filter(Boolean).join('; ');
  }

  /** Applies the changes that the scenario has made to `values`. */
  #adoptValues(): void {
    this.#cookies = this.#cookies.filter(({ key }) => this.values.has(key));
    for (const [key, value] of this.values) {
      const latest = this.#cookies.findLast((each) => each.key === key);
      if (latest?.value === value) continue;
      const others = this.#cookies.filter((each) => each.key !== key);
      this.#cookies = [...others, new Cookie({ key, value })];
    }
  }

  #removeExpired(): void {
    this.#cookies = this.#cookies.filter((each) => (each.expiryTime() ?? Infinity) > Date.now());
    this.values.clear();
    for (const { key, value } of this.#cookies) this.values.set(key, value);
  }
}
