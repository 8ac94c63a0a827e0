/**
 * The messages on the WebSocket between the page and its server, as JSON. The first one from the page is a `Hello`.
 * Bytes travel to the page in base64.
 */

export const PAGE_CALLS = [
  ...["whoAmI", "overview", "history", "why", "events", "logs", "exec"],
  ...["move", "setDesired", "setSchedulable", "drain", "cancelDrain"],
] as const;
export type PageCall = (typeof PAGE_CALLS)[number];

export interface Hello {
  readonly token: string;
}

/** The page chooses the id of each call. */
export type FromPage = { readonly id: number } & (
  | { readonly call: PageCall; readonly request: object }
  | { readonly input: string }
  | { readonly resize: { readonly rows: number; readonly columns: number } }
  | { readonly cancel: true }
);

export interface Failure {
  readonly code: string;
  readonly message: string;
}

/** The id 0 stands for the `Hello`. A call has any number of messages, and then its end. */
export type ToPage = { readonly id: number } & (
  { readonly message: unknown } | { readonly end: true; readonly error?: Failure }
);
