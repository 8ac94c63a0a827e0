/** Begins and ends the streams between this host's volumes and their replicas, and answers other hosts' questions. */

import type { Msg } from "@nats-io/transport-node";

import { GodwitError, messageOf } from "../../shared/error.ts";
import { isId } from "../../proto/contract/ids.ts";
import { probeAnswerSubject, snapshotsSubject } from "../../proto/contract/subjects.ts";
import { SnapshotAnswer, SnapshotQuestion, VolumeRole } from "../../proto/gen/godwit/v1/volume.ts";
import type { VolumeHost } from "./volume-host.ts";
import { messageForPeer } from "../stream/peer-message.ts";
import { openReceiver } from "../stream/receiver.ts";
import { readRecords } from "../stream/records.ts";
import { type LocalVolume, sideOf } from "./local-volume.ts";
import { endsOf, type Group, IDLE_MS, keepSending } from "./replica-sender.ts";
import { VolumeReceiver } from "./volume-receiver.ts";

interface Session {
  readonly group: Group;
  /** Identifies the orders for which the session runs. */
  readonly key: string;
  readonly end: AbortController;
  /** On a replica: resolves when the session has stopped writing. */
  ended?: Promise<void>;
}

const keyOf = (group: Group): string =>
  group
    .map(({ order }) => {
      const { generation, group: ids, moveId, peerKey, peerNode } = order;
      return [sideOf(order), generation, moveId, peerNode, peerKey.toString("hex"), ids].join();
    })
    .join();

export class Replication implements Disposable {
  readonly #host: VolumeHost;
  readonly #sessions = new Set<Session>();
  readonly #subscription: { unsubscribe(): void };

  constructor(host: VolumeHost) {
    this.#host = host;
    const warn = (error: unknown): void =>
      host.logger.warn({ err: error }, "could not answer a request for snapshots");
    this.#subscription = host.connection.subscribe(snapshotsSubject(host.config.node), {
      callback: (error, message) => (error === null ? void this.#answer(message).catch(warn) : warn(error)),
    });
    host.volumes.changed = () => this.#follow();
  }

  /** Returns the group whose first volume this is, if the orders are to replicate it now. */
  #groupLedBy(volume: LocalVolume): Group | undefined {
    const [first, ...others] = this.#host.volumes.groupOf(volume) ?? [];
    return first === volume && volume.order.peerNode !== "" ? [first, ...others] : undefined;
  }

  #follow(): void {
    for (const session of this.#sessions) if (keyOf(session.group) !== session.key) this.#end(session);
    const running = new Set([...this.#sessions].map(({ group }) => group[0]));
    for (const volume of this.#host.volumes.all) {
      const group = volume.order.role === VolumeRole.HOME ? this.#groupLedBy(volume) : undefined;
      if (group !== undefined && !running.has(volume))
        void keepSending(this.#host, group, this.#begin(group).end.signal);
    }
  }

  #begin(group: Group): Session {
    const session = { group, key: keyOf(group), end: new AbortController() };
    this.#sessions.add(session);
    return session;
  }

  #end(session: Session): void {
    session.end.abort(new GodwitError("cancelled", "the replication has ended"));
    this.#sessions.delete(session);
  }

  /** Aborts the sessions of these volumes. Resolves when they have stopped writing. */
  async #endThoseOf(volumes: readonly LocalVolume[]): Promise<void> {
    const sessions = [...this.#sessions].filter(({ group }) => group.some((one) => volumes.includes(one)));
    for (const session of sessions) this.#end(session);
    for (const { ended } of sessions) await ended;
  }

  async #answer(message: Msg): Promise<void> {
    // Check the reply subject, because this host may publish on subjects that the requester may not.
    if (message.reply?.startsWith(probeAnswerSubject("")) !== true) return;
    const answer = SnapshotAnswer.create();
    try {
      const question = SnapshotQuestion.decode(message.data);
      const volumes = await (question.session === "" ? this.#yieldToMove(question) : this.#receive(question));
      for (const volume of volumes) {
        const { files, order } = volume;
        const names = await volume.change(() => files.snapshots());
        if (order.id === question.volumeId) answer.snapshots = names;
        else answer.others.push(...names.map((name) => `${order.id}:${name}`));
      }
      if (!volumes[0].isReplica) answer.xfsFeatures = volumes[0].disk.xfsFeatures ?? Buffer.alloc(0);
    } catch (error) {
      answer.error = messageOf(error);
    }
    message.respond(SnapshotAnswer.encode(answer).finish());
  }

  /** Stops replication: once a move to the replica's node asks for snapshots, the move updates the replica itself. */
  async #yieldToMove({ hasLargeSectors, volumeId: id }: SnapshotQuestion): Promise<Group> {
    const volume = this.#host.volumes.find({ id }, VolumeRole.ARRIVING);
    await this.#endThoseOf([volume]);
    if (hasLargeSectors !== true) await volume.useSmallSectors();
    return [volume];
  }

  /** Resolves when the stream is open. Only the node that the orders name has the key for it. */
  async #receive({ group: ids, node, session: name, volumeId: id }: SnapshotQuestion): Promise<Group> {
    const group = this.#groupLedBy(this.#host.volumes.find({ id }, VolumeRole.REPLICA, VolumeRole.ARRIVING));
    // After a move, the new node may ask before this host has the new orders. Refuse, or it would wait for a stream.
    const isPeer = node === group?.[0].order.peerNode;
    if (!isId(name) || !isPeer || group?.[0].order.group.join() !== ids.join())
      throw new GodwitError("refused", "no such replication is ordered");
    void this.#endThoseOf(group);
    const session = this.#begin(group);
    const opened = Promise.withResolvers<Group>();
    session.ended = this.#takeIn(session, name, () => opened.resolve(group)).catch((error: unknown) => {
      opened.reject(error);
      if (!session.end.signal.aborted)
        group[0].logger.warn({ err: error }, "the stream of a replica has ended");
    });
    return await opened.promise;
  }

  async #takeIn({ end, group }: Session, name: string, onOpen: () => void): Promise<void> {
    using receiver = await VolumeReceiver.forReplica(group, end.signal);
    await using stream = await openReceiver({
      streams: this.#host.streams,
      ends: endsOf(this.#host, group, "target", name),
      signal: receiver.signal,
      idleTimeoutMs: 4 * IDLE_MS,
    });
    onOpen();
    const records = readRecords(stream.chunks())[Symbol.asyncIterator]();
    try {
      for (let next = await records.next(); next.done !== true; next = await records.next())
        await receiver.take(next.value, records);
    } catch (error) {
      stream.abort(messageForPeer(error));
      throw error;
    }
  }

  [Symbol.dispose](): void {
    this.#subscription.unsubscribe();
    for (const session of this.#sessions) this.#end(session);
  }
}
