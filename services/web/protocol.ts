/**
 * The messages on the WebSocket between the web UI and its server, as JSON. The first one from the web UI is a `Hello`.
 * Bytes travel to the web UI in base64.
 */

export const UI_CALLS = [
  ...["whoAmI", "overview", "history", "why", "events", "logs", "exec"],
  ...["move", "setDesired", "setSchedulable", "drain", "cancelDrain"],
] as const;
export type UiCall = (typeof UI_CALLS)[number];

export interface Hello {
  readonly token: string;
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
