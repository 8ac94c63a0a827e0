/** Finds out who is calling, and ends the calls of those whose rights change. */

import { isIP } from "node:net";

import {
  type Metadata,
  ServerInterceptingCall,
  type ServerInterceptingCallInterface,
  type ServerInterceptor,
} from "@grpc/grpc-js";

import { GodwitError } from "../../../shared/error.ts";
import { grantsText } from "../../../proto/contract/rights.ts";
import { LoginService } from "../../../proto/gen/godwit/v1/login.ts";
import type { Scheduler } from "../../../scheduler/mod.ts";
import type { LeaderGate } from "../leader-gate.ts";
import { NEEDS_ROLES, ROLES } from "../membership/authority.ts";
import { statusOf } from "../status.ts";
import { type Identity, refusalOf } from "./certificates.ts";
import { type Credential, credentialOfToken, type Standing, standingOf, subjectOf } from "./credential.ts";
import type { Provider } from "./provider.ts";
import { isTicket, type Tickets } from "./tickets.ts";

/** The caller of one call. */
export interface Caller extends Standing {
  readonly name: string;
  readonly from: string;
  /** A newer ID token of the same client replaces it, so that an open call outlasts the token that it began with. */
  credential: Credential;
  /** A random id that the client sends with each call, if it renews its login. */
  readonly client: string | undefined;
  /** Aborts when the grants no longer hold. */
  readonly revoked: AbortController;
}

/**
 * "local" stands for sockets that only their owner can open, and for loopback without TLS. The listener decides this,
 * because a connection cannot: one that was reset has no address, and one without a certificate no sign of TLS.
 */
export type Door = "local" | "tls";

interface Options {
  readonly scheduler: Pick<Scheduler, "access" | "state">;
  readonly tickets: Pick<Tickets, "certificateOf">;
  readonly gate: Pick<LeaderGate, "look">;
  readonly provider: Pick<Provider, "verify"> | undefined;
  readonly nowMs: () => number;
  readonly onRefused: (from: string, error: GodwitError) => void;
}

const MAX_REMEMBERED_NAMES = 10_000;

const textOf = (metadata: Metadata, key: string): string | undefined => metadata.get(key)[0]?.toString();

export class Callers {
  readonly #options: Options;
  readonly #known = new WeakMap<Metadata, Caller>();
  readonly #open = new Set<Caller>();
  readonly #seen = new Set<string>();

  constructor(options: Options) {
    this.#options = options;
  }

  /** Refuses unauthenticated callers, for health checks and reflection too. They may only ask how to log in. */
  readonly interceptor =
    (door: Door): ServerInterceptor =>
    ({ path }, call) =>
      new ServerInterceptingCall(call, {
        start: (start) =>
          start({
            onReceiveMetadata: (metadata, next) => {
              if (path === LoginService.describe.path) return next(metadata);
              const from = originOf(call, metadata);
              this.#credentialOf(door, call, metadata)
                .then((credential) => this.#callerOf(credential, from, textOf(metadata, "godwit-client")))
                .then(
                  (caller) => {
                    this.#known.set(metadata, caller);
                    next(metadata);
                  },
                  (thrown: unknown) => {
                    const error = GodwitError.from(thrown);
                    if (error.code !== "unavailable") this.#options.onRefused(from, error);
                    call.sendStatus(statusOf(error));
                  },
                );
            },
          }),
      });

  of(metadata: Metadata): Caller {
    const caller = this.#known.get(metadata);
    if (caller === undefined)
      throw new GodwitError("internal", "a call has bypassed the check of its caller");
    return caller;
  }

  /** Lets `review` end the call, until the result is disposed of. */
  watch(caller: Caller): Disposable {
    // A client could open a call while it has a right, and send the request after it has lost it.
    this.#review(caller);
    caller.revoked.signal.throwIfAborted();
    if (caller.credential.kind !== "root") this.#open.add(caller);
    return { [Symbol.dispose]: () => this.#open.delete(caller) };
  }

  /** Call this when bindings have changed, and as time passes. */
  review(): void {
    for (const caller of this.#open) this.#review(caller);
  }

  /** Lists the users and certificates that have called lately. A revocation uses the list to detect a misspelt name. */
  get seen(): string[] {
    return [...this.#seen];
  }

  #remember(credential: Credential): void {
    if (credential.kind !== "user" && credential.kind !== "cert") return;
    this.#seen.add(subjectOf(credential));
    const [oldest = ""] = this.#seen;
    if (this.#seen.size > MAX_REMEMBERED_NAMES) this.#seen.delete(oldest);
  }

  /** Only the client's own calls are renewed. Calls that a thief has opened with the same token end when it expires. */
  #renew(client: string, newer: Credential): void {
    if (newer.kind !== "user") return;
    for (const caller of this.#open) {
      const { credential: older } = caller;
      if (caller.client !== client || older.kind !== "user" || older.name !== newer.name) continue;
      if (newer.expiresAtMs > older.expiresAtMs) caller.credential = newer;
    }
  }

  #review({ credential, grants, name, revoked }: Caller): void {
    const { nowMs, scheduler } = this.#options;
    try {
      if (grantsText(standingOf(scheduler.access, credential, nowMs()).grants) !== grantsText(grants))
        throw new GodwitError("denied", `the roles of ${name} have changed; try again`);
    } catch (error) {
      revoked.abort(error);
    }
  }

  #callerOf(credential: Credential, from: string, client: string | undefined): Caller {
    const { gate, nowMs, scheduler } = this.#options;
    this.#remember(credential);
    if (client !== undefined) this.#renew(client, credential);
    try {
      const { expiresAtMs, grants } = standingOf(scheduler.access, credential, nowMs());
      return {
        name: subjectOf(credential),
        from,
        credential,
        client,
        grants,
        expiresAtMs,
        revoked: new AbortController(),
      };
    } catch (error) {
      // A standby may not have heard of a new token yet.
      gate.look();
      throw error;
    }
  }

  /** A token takes precedence over the socket and the certificate. The web UI relies on that. */
  async #credentialOf(
    door: Door,
    call: ServerInterceptingCallInterface,
    metadata: Metadata,
  ): Promise<Credential> {
    const { provider, tickets } = this.#options;
    const header = textOf(metadata, "authorization");
    if (header !== undefined) {
      const token = /^Bearer (\S+)$/i.exec(header)?.[1] ?? "";
      if (isTicket(token)) return this.#credentialOfCertificate(await tickets.certificateOf(token));
      const credential = credentialOfToken(token) ?? (await provider?.verify(token));
      if (credential !== undefined) return credential;
      throw new GodwitError("unauthenticated", "that is not a token; 'godwit token create' makes one");
    }
    if (door === "local")
      return {
        kind: "root",
        name: call.getConnectionInfo().remoteAddress === undefined ? "root" : "loopback",
      };
    return this.#credentialOfCertificate(call.getAuthContext().sslPeerCertificate);
  }

  #credentialOfCertificate(certificate: Identity | undefined): Credential {
    if (certificate === undefined)
      throw new GodwitError(
        "unauthenticated",
        "the API needs a token (GODWIT_TOKEN, or the header Authorization) or a certificate; 'godwit login' gets one",
      );
    const refusal = refusalOf(certificate, this.#options.scheduler.state());
    if (refusal !== undefined) throw new GodwitError("denied", refusal);
    const name = [certificate.subject.CN ?? ""].flat().join();
    const units = [certificate.subject.OU].flat();
    return units.includes(ROLES.control)
      ? { kind: "root", name: `control:${name}` }
      : { kind: "cert", name, isAdminByDefault: !units.includes(NEEDS_ROLES) };
  }
}

/** The web UI and the HTTP thread name their client's address. Anybody could claim one, so the real peer is kept too. */
function originOf(call: ServerInterceptingCallInterface, metadata: Metadata): string {
  const peer = call.getConnectionInfo().remoteAddress ?? "socket";
  const claimed = textOf(metadata, "godwit-for") ?? "";
  return isIP(claimed) === 0 ? peer : `${claimed.slice(0, 64)} via ${peer}`;
}
