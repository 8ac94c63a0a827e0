/** The token of this browser tab. A login at the provider is refreshed for as long as the tab is open. */

import { messageOf } from "../../../shared/error.ts";
import { LOGOUT_PATH, REFRESH_PATH, type Refreshed, type RefreshRequest } from "../protocol.ts";

/** Both entries are in session storage, and so last as long as the tab. */
const TOKEN_KEY = "godwit-token";
const RENEWAL_KEY = "godwit-renewal";
const CHECK_MS = 1_000;
const RETRY_MS = 5_000;
const PATIENCE_MS = 30_000;
/** After a reload, the former page releases its lock within this time. */
const RELOAD_MS = 3_000;

interface Renewal {
  readonly id: string;
  /** Absent until the first refresh, which uses the token that the server has left in a cookie. */
  readonly refreshToken?: string;
  readonly dueAtMs: number;
}

const post = (path: string, body: RefreshRequest): Promise<Response> =>
  fetch(path, { method: "POST", body: JSON.stringify(body), signal: AbortSignal.timeout(PATIENCE_MS) });

export class Login {
  token: string;
  /** Why the provider has ended the login, if it has. */
  refusal: string | undefined;
  onRenewed: () => void = () => undefined;
  #renewal: Renewal | undefined;
  readonly #timer = setInterval(() => void this.ensure(), CHECK_MS);
  readonly #isOwner: Promise<boolean>;
  #running: Promise<void> | undefined;
  #notBeforeMs = 0;

  private constructor(token: string, renewal: Renewal | undefined) {
    this.token = token;
    this.#keep(renewal);
    this.#isOwner = renewal === undefined ? Promise.resolve(true) : this.#own(renewal.id);
  }

  static begin(token: string, { isFromProvider = false } = {}): Login {
    sessionStorage.setItem(TOKEN_KEY, token);
    return new Login(token, isFromProvider ? { id: String(Math.random()), dueAtMs: 0 } : undefined);
  }

  /** Returns the login from before a reload. */
  static resume(): Login | undefined {
    const token = sessionStorage.getItem(TOKEN_KEY);
    const renewal = JSON.parse(sessionStorage.getItem(RENEWAL_KEY) ?? "null") as Renewal | null;
    return token === null ? undefined : new Login(token, renewal ?? undefined);
  }

  /** True while a refresh is due and may still succeed. An expired token is then no reason to log out. */
  get isRenewing(): boolean {
    return this.#renewal?.refreshToken !== undefined && this.#renewal.dueAtMs <= Date.now();
  }

  /** Refreshes the token if that is due. It never rejects. */
  async ensure(): Promise<void> {
    const renewal = this.#renewal;
    if (renewal === undefined || Date.now() < Math.max(renewal.dueAtMs, this.#notBeforeMs)) return;
    await (this.#running ??= this.#refresh(renewal).finally(() => (this.#running = undefined)));
  }

  /** Forgets the login, and has the provider revoke it. Resolves with the reason if that has failed. */
  async end(): Promise<string | undefined> {
    const refreshToken = this.#renewal?.refreshToken;
    clearInterval(this.#timer);
    this.#keep(undefined);
    sessionStorage.removeItem(TOKEN_KEY);
    if (refreshToken === undefined || !(await this.#isOwner)) return undefined;
    return await post(LOGOUT_PATH, { refreshToken }).then(
      (answer) => (answer.ok ? undefined : answer.text()),
      messageOf,
    );
  }

  #keep(renewal: Renewal | undefined): void {
    this.#renewal = renewal;
    if (renewal === undefined) sessionStorage.removeItem(RENEWAL_KEY);
    else sessionStorage.setItem(RENEWAL_KEY, JSON.stringify(renewal));
  }

  /**
   * A duplicated tab starts with a copy of the refresh token, which the provider may accept only once. So the first tab
   * holds a lock, and the copy gets a login of its own. Browsers have no locks on pages that come by plain HTTP.
   */
  #own(id: string): Promise<boolean> {
    if (!isSecureContext) return Promise.resolve(true);
    return new Promise((resolve) => {
      const hold = (): Promise<never> => new Promise(() => resolve(true));
      navigator.locks.request(`godwit-${id}`, { signal: AbortSignal.timeout(RELOAD_MS) }, hold).catch(() => {
        resolve(false);
        if (this.#renewal === undefined) return;
        this.#keep(undefined);
        location.assign("/login");
      });
    });
  }

  async #refresh({ id, refreshToken }: Renewal): Promise<void> {
    if (!(await this.#isOwner)) return;
    try {
      const answer = await post(REFRESH_PATH, { refreshToken });
      const text = await answer.text();
      if (this.#renewal === undefined) return;
      if (answer.status === 401) this.refusal = text;
      if (answer.status === 401 || answer.status === 204) return this.#keep(undefined);
      if (!answer.ok) throw new Error(text);
      const { idToken, lifetimeMs, refreshToken: next } = JSON.parse(text) as Refreshed;
      // Refreshing at half the lifetime leaves room for retries, and for the slow timers of a background tab.
      this.#keep({ id, refreshToken: next, dueAtMs: Date.now() + lifetimeMs / 2 });
      sessionStorage.setItem(TOKEN_KEY, (this.token = idToken));
      this.onRenewed();
    } catch (error) {
      console.warn(`The login was not refreshed: ${messageOf(error)}`);
      this.#notBeforeMs = Date.now() + RETRY_MS;
    }
  }
}
