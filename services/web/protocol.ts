/**
 * The messages on the WebSocket between the web UI and its server, as JSON. The first one from the web UI is a `Hello`,
 * and it sends another after each refresh of its login. Bytes travel to the web UI in base64.
 */

export const UI_CALLS = [
  ...["whoAmI", "overview", "history", "why", "events", "logs", "exec"],
  ...["move", "setDesired", "setSchedulable", "drain", "cancelDrain"],
] as const;
export type UiCall = (typeof UI_CALLS)[number];

export interface Hello {
  readonly token: string;
}

/** The web UI posts a `RefreshRequest` to these. A refusal by the provider has the status 401, and its reason as text. */
export const REFRESH_PATH = "/login/refresh";
export const LOGOUT_PATH = "/login/end";

export interface RefreshRequest {
  /** If it is absent, the server takes it from the cookie that the login has left. Without one, it answers 204. */
  readonly refreshToken?: string | undefined;
}

export interface Refreshed {
  readonly idToken: string;
  readonly lifetimeMs: number;
  readonly refreshToken: string;
}

/** The web UI chooses the id of each call. */
export type FromUi = { readonly id: number } & (
  | { readonly call: UiCall; readonly request: object }
  | { readonly input: string }
  | { readonly resize: { readonly rows: number; readonly columns: number } }
  | { readonly cancel: true }
);

export interface Failure {
  readonly code: string;
  readonly message: string;
}

/** The id 0 stands for the `Hello`. A call has any number of messages, and then its end. */
export type ToUi = { readonly id: number } & (
  { readonly message: unknown } | { readonly end: true; readonly error?: Failure }
);
