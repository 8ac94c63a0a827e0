/** Invites hosts, and handles what they ask about their own membership. */

import { randomBytes, X509Certificate } from "node:crypto";
import { readFile } from "node:fs/promises";

import { GodwitError } from "../../../shared/error.ts";
import {
  type HostAnswers,
  type HostRequest,
  keyHashOf,
  sha256,
  tokenText,
} from "../../../proto/contract/join-token.ts";
import { NodeState } from "../../../proto/gen/godwit/v1/log.ts";
import type { Invitation, InviteRequest } from "../../../proto/gen/godwit/v1/membership.ts";
import type { Scheduler } from "../../../scheduler/mod.ts";
import type { JoinConfig } from "../config.ts";
import { sign } from "./authority.ts";

const USUAL_SECONDS = 3_600;
/** The log counts as lost when it has not answered for this long. An election among nats-servers takes up to 9 s. */
const LOG_LOST_MS = 30_000;

/** The certificate need not be valid. Its host has proved that it has the key, and that is what counts. */
export type Caller = HostRequest & { readonly certificate: X509Certificate };

export class HostService {
  readonly #scheduler: Scheduler;
  readonly #config: JoinConfig;

  constructor(scheduler: Scheduler, config: JoinConfig) {
    this.#scheduler = scheduler;
    this.#config = config;
  }

  async invite(request: InviteRequest): Promise<Invitation> {
    const { authority, host, port } = this.#config;
    const validSeconds = request.validSeconds || USUAL_SECONDS;
    const secret = randomBytes(16).toString("hex");
    const own = new X509Certificate(await readFile(authority.certFile));
    await this.#scheduler.invitations.create({ secretHash: sha256(secret), validSeconds });
    return { token: tokenText({ host, port, authority: keyHashOf(own), secret }), validSeconds };
  }

  #hasJoined({ certificate, node }: Caller): boolean {
    return this.#scheduler.state().hostKeys[node] === keyHashOf(certificate);
  }

  #check(caller: Caller): void {
    if (!this.#scheduler.leads) throw new GodwitError("unavailable", "this control machine does not lead");
    if (!this.#hasJoined(caller))
      throw new GodwitError(
        "not-found",
        `this host is not the node ${caller.node} of that cluster, or was removed`,
      );
  }

  /** A host whose answer was lost can ask again, although its invitation is used up. */
  async join(caller: Caller): Promise<HostAnswers["join"]> {
    const { certificate, node, secret = "" } = caller;
    if (this.#scheduler.leads && !this.#hasJoined(caller))
      await this.#scheduler.invitations.redeem({
        node,
        keyHash: keyHashOf(certificate),
        secretHash: sha256(secret),
      });
    return { ...(await this.renew(caller)), hosts: this.#config.hosts };
  }

  async renew(caller: Caller): Promise<HostAnswers["renew"]> {
    this.#check(caller);
    const subject = { role: "host", name: caller.node } as const;
    return { certificate: await sign(this.#config.authority, caller.certificate.publicKey, subject) };
  }

  /** `cluster restore` asks this to learn whether a control plane works. Nothing deposes a leader whose log is lost. */
  status(caller: Caller, lostMs = LOG_LOST_MS): HostAnswers["status"] {
    if (this.#scheduler.leads && !this.#scheduler.confirmedWithin(lostMs))
      throw new GodwitError("unavailable", "this control machine cannot reach the log");
    this.#check(caller);
    return {
      isReady: this.#scheduler.state().nodes[caller.node]?.state === NodeState.READY,
      nowMs: Date.now(),
      hosts: this.#config.hosts,
    };
  }

  async leave(caller: Caller): Promise<HostAnswers["leave"]> {
    this.#check(caller);
    const { node: name } = caller;
    const { containers, nodes, volumes } = this.#scheduler.state();
    const node = nodes[name];
    if (node === undefined) return { hasLeft: true };
    const isUsed =
      Object.values(containers).some(({ allocation }) => allocation?.node === name) ||
      Object.values(volumes).some((volume) => volume.node === name);
    if (isUsed)
      throw new GodwitError(
        "refused",
        `${name} still has containers or volumes: run 'godwit node drain ${name} --all' on a control machine first`,
      );
    if (node.schedulable) await this.#scheduler.nodes.setSchedulable(name, false);
    if (node.state !== NodeState.LOST) return { hasLeft: false };
    await this.#scheduler.nodes.remove(name, false);
    return { hasLeft: true };
  }
}
