/** Answers the programs of this host that tell its agent of a shutdown or a notice. */

import type { NatsConnection } from "@nats-io/transport-node";

import { noticeFault } from "../../proto/contract/leaving.ts";
import { leavingSubject } from "../../proto/contract/subjects.ts";
import { type LeavingItem, LeavingQuestion, LeavingStatus } from "../../proto/gen/godwit/v1/leaving.ts";
import { GodwitError, messageOf } from "../../shared/error.ts";
import type { HostLeaving } from "./host-leaving.ts";
import { type Question, statusIn } from "../../proto/contract/leaving-socket.ts";

/** The API takes up to five seconds for the forecasts of a notice. */
const ANSWER_WITHIN_MS = { announce: 10_000, other: 3_000 };
const AGAIN_MS = 1_000;

export interface QuestionSurroundings {
  readonly node: string;
  readonly connection: NatsConnection;
  readonly leaving: HostLeaving;
  /** Says what becomes of each container that is here, if nothing is moved. */
  readonly items: () => LeavingItem[];
}

/** Passes a notice on to the leader. While none answers, the host goes by the notice alone, and keeps trying. */
export class LeavingQuestions implements Disposable {
  readonly #around: QuestionSurroundings;
  #again: NodeJS.Timeout | undefined;
  #isClosed = false;

  constructor(around: QuestionSurroundings) {
    this.#around = around;
  }

  readonly answer = async (question: Question): Promise<LeavingStatus> => {
    const { leaving } = this.#around;
    switch (question?.$case) {
      case "shutdown":
        if (!leaving.shutDown(question.value)) return this.#ownStatus("staying");
        return this.#ownStatus(leaving.mayGo ? "ready" : "leaving");
      case "announce":
        return await this.#announce(question.value.inMs, question.value.dryRun);
      case "cancel": {
        const isOnlyHere = leaving.hasUnheardNotice;
        leaving.dropNotice();
        return await this.#ask(question).catch((error: unknown) => {
          if (!isOnlyHere || leaving.deadline !== undefined) throw error;
          return this.#ownStatus("staying");
        });
      }
      case "status":
        if (leaving.hasUnheardNotice) return this.#alone("no leader knows of the notice yet");
        return await this.#ask(question).catch((error: unknown) => {
          if (leaving.deadline === undefined) throw error;
          return this.#alone(messageOf(error));
        });
      case undefined:
        throw new GodwitError("invalid", "this agent does not know that question");
    }
  };

  async #announce(inMs: number, dryRun: boolean): Promise<LeavingStatus> {
    const { leaving, node } = this.#around;
    const fault = noticeFault(inMs);
    if (fault !== undefined) throw new GodwitError("invalid", fault);
    if (!dryRun) leaving.notice(inMs);
    try {
      const plan = await this.#ask({ $case: "announce", value: { node, inMs, dryRun } });
      if (!dryRun) leaving.noticeAccepted();
      return plan;
    } catch (error) {
      if (!dryRun) this.#announceAgain();
      return { ...this.#alone(messageOf(error)), state: "planned", leftMs: dryRun ? inMs : leaving.leftMs };
    }
  }

  #announceAgain(): void {
    clearTimeout(this.#again);
    if (this.#isClosed) return;
    this.#again = setTimeout(() => {
      const { leaving, node } = this.#around;
      if (!leaving.hasUnheardNotice) return;
      // A leader must learn even of a notice that is over, or it would go on placing containers here.
      const inMs = Math.max(AGAIN_MS, leaving.leftMs);
      this.#ask({ $case: "announce", value: { node, inMs, dryRun: false } }).then(
        () => leaving.noticeAccepted(),
        () => this.#announceAgain(),
      );
    }, AGAIN_MS);
  }

  async #ask(question: Question): Promise<LeavingStatus> {
    const { connection, node } = this.#around;
    const timeout = ANSWER_WITHIN_MS[question?.$case === "announce" ? "announce" : "other"];
    const { data } = await connection
      .request(leavingSubject(node), LeavingQuestion.encode({ question }).finish(), { timeout })
      .catch((cause: unknown) => {
        throw new GodwitError("unavailable", "no leader answers", { cause });
      });
    return statusIn(data);
  }

  #alone(why: string): LeavingStatus {
    const status = this.#ownStatus(this.#around.leaving.isSaved ? "ready" : "leaving");
    return { ...status, notices: [`nothing can be moved for now: ${why}`] };
  }

  #ownStatus(state: string): LeavingStatus {
    const { items, leaving, node } = this.#around;
    return LeavingStatus.create({
      node,
      state,
      leftMs: leaving.leftMs,
      items: state === "staying" ? [] : items(),
    });
  }

  [Symbol.dispose](): void {
    this.#isClosed = true;
    clearTimeout(this.#again);
  }
}
