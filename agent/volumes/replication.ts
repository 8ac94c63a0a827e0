/** Keeps the replicas of this host's volumes up to date, and takes in those of other hosts' volumes. */

import { randomBytes } from "node:crypto";
import { setTimeout as delay } from "node:timers/promises";

import type { Msg } from "@nats-io/transport-node";

import { GodwitError, messageOf } from "../../proto/contract/error.ts";
import { isId } from "../../proto/contract/ids.ts";
import { probeAnswerSubject, snapshotsSubject } from "../../proto/contract/subjects.ts";
import {
  SnapshotAnswer,
  SnapshotQuestion,
  type VolumeOrder,
  VolumeRole,
} from "../../proto/gen/godwit/v1/volume.ts";
import type { AgentContext } from "../agent-context.ts";
import { messageForPeer } from "../migration/reason.ts";
import type { StreamEnds } from "../stream/handshake.ts";
import { openReceiver } from "../stream/receiver.ts";
import { readRecords } from "../stream/records.ts";
import { openSender } from "../stream/sender.ts";
import type { LocalVolume } from "./local-volume.ts";
import { VolumeReceiver } from "./volume-receiver.ts";
import { askForSnapshots, VolumeSender } from "./volume-sender.ts";

/** Pause between two rounds, and before another attempt. */
const PAUSE_MS = 2_000;
/** A move is given up after this many failures. The first may only mean that the target has no orders yet. */
const MOVE_ATTEMPTS = 4;
const IDLE_MS = 15_000;

interface Session {
  /** The orders for which it runs. */
  readonly key: string;
  readonly end: AbortController;
}

const keyOf = ({ generation, moveId, peerKey, peerNode, role }: VolumeOrder): string =>
  peerNode === "" ? "" : `${role} ${generation} ${moveId} ${peerNode} ${peerKey.toString("hex")}`;

export class Replication implements Disposable {
  readonly #host: AgentContext;
  readonly #sessions = new Map<LocalVolume, Session>();
  readonly #subscription: { unsubscribe(): void };

  constructor(host: AgentContext) {
    this.#host = host;
    const warn = (error: unknown): void =>
      host.logger.warn({ err: error }, "could not answer a request for snapshots");
    this.#subscription = host.connection.subscribe(snapshotsSubject(host.config.node), {
      callback: (error, message) => (error === null ? void this.#answer(message).catch(warn) : warn(error)),
    });
    host.volumes.changed = () => this.#follow();
  }

  #follow(): void {
    for (const [volume, { key }] of this.#sessions) if (keyOf(volume.order) !== key) this.#end(volume);
    for (const volume of this.#host.volumes.all) {
      const { peerNode, role } = volume.order;
      if (role === VolumeRole.HOME && peerNode !== "" && !this.#sessions.has(volume))
        void this.#keepSending(volume, this.#begin(volume));
    }
  }

  #begin(volume: LocalVolume): AbortSignal {
    this.#end(volume);
    const end = new AbortController();
    this.#sessions.set(volume, { key: keyOf(volume.order), end });
    return end.signal;
  }

  #end(volume: LocalVolume): void {
    this.#sessions.get(volume)?.end.abort(new GodwitError("cancelled", "the replication has ended"));
    this.#sessions.delete(volume);
  }

  #endsOf({ order }: LocalVolume, role: StreamEnds["role"], session: string): StreamEnds {
    const { config, identity } = this.#host;
    const { id, peerKey, peerNode } = order;
    return { role, migration: `${id}-${session}`, node: config.node, identity, peerNode, peerKey };
  }

  async #keepSending(volume: LocalVolume, signal: AbortSignal): Promise<void> {
    const { moveId } = volume.order;
    for (let fault = "", failures = 0; !signal.aborted; await delay(PAUSE_MS, undefined, { ref: false })) {
      try {
        await this.#send(volume, signal, () => (fault = ""));
      } catch (error) {
        if (signal.aborted) return;
        failures += 1;
        if (moveId !== "" && failures >= MOVE_ATTEMPTS)
          volume.moveReport ??= { moveId, error: messageOf(error) };
        if (messageOf(error) === fault) continue;
        fault = messageOf(error);
        volume.logger.warn({ err: error }, "the replica is not being updated; trying again");
      }
    }
  }

  async #send(volume: LocalVolume, signal: AbortSignal, onRound: () => void): Promise<void> {
    const { config, connection } = this.#host;
    const session = randomBytes(8).toString("hex");
    const theirs = await askForSnapshots(connection, volume.order.peerNode, {
      volumeId: volume.order.id,
      session,
    });
    await using stream = await openSender({
      connection,
      ends: this.#endsOf(volume, "source", session),
      signal,
      idleTimeoutMs: IDLE_MS,
      bytesPerSecond: config.moveBytesPerSecond ?? 0,
    });
    const sender = new VolumeSender(volume, stream, "replica", theirs);
    try {
      for (;;) {
        {
          using transfer = await volume.beginTransfer(signal);
          // A container that is being removed may still write.
          const moveId = volume.isInUse() ? "" : volume.order.moveId;
          await sender.round(transfer.signal);
          if (moveId !== "" && !signal.aborted) volume.moveReport = { moveId, error: "" };
        }
        onRound();
        await delay(PAUSE_MS, undefined, { signal });
      }
    } catch (error) {
      stream.abort(messageForPeer(error));
      throw error;
    }
  }

  async #answer(message: Msg): Promise<void> {
    // This host may publish on subjects that the one who asks may not.
    if (message.reply?.startsWith(probeAnswerSubject("")) !== true) return;
    const answer = { snapshots: [] as string[], error: "" };
    try {
      const { session, volumeId: id } = SnapshotQuestion.decode(message.data);
      const volume = this.#host.volumes.find(
        { id },
        session === "" ? VolumeRole.ARRIVING : VolumeRole.REPLICA,
      );
      if (session !== "") await this.#beginReceiving(volume, session);
      answer.snapshots = await volume.change(() => volume.files.snapshots());
    } catch (error) {
      answer.error = messageOf(error);
    }
    message.respond(SnapshotAnswer.encode(answer).finish());
  }

  /** Resolves when the stream is open. Only the node that the orders name has the key for it. */
  async #beginReceiving(volume: LocalVolume, session: string): Promise<void> {
    if (!isId(session) || volume.order.peerNode === "")
      throw new GodwitError("refused", "no replication is ordered");
    await using undo = new AsyncDisposableStack();
    const receiver = undo.use(await VolumeReceiver.open([volume], this.#begin(volume)));
    const ends = this.#endsOf(volume, "target", session);
    const { connection } = this.#host;
    const stream = undo.use(
      await openReceiver({ connection, ends, signal: receiver.signal, idleTimeoutMs: 4 * IDLE_MS }),
    );
    const opened = undo.move();
    void (async () => {
      await using _ = opened;
      const records = readRecords(stream.chunks())[Symbol.asyncIterator]();
      try {
        for (let next = await records.next(); next.done !== true; next = await records.next())
          await receiver.take(next.value, records);
      } catch (error) {
        stream.abort(messageForPeer(error));
        throw error;
      }
    })().catch((error: unknown) => {
      if (!receiver.signal.aborted) volume.logger.warn({ err: error }, "the stream of a replica has ended");
    });
  }

  [Symbol.dispose](): void {
    this.#subscription.unsubscribe();
    for (const volume of this.#sessions.keys()) this.#end(volume);
  }
}
