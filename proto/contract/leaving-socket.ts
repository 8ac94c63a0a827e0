/** The unix socket on which root tells the agent that its host goes down. A connection has one question and one answer. */

import { once } from "node:events";
import { chmodSync, rmSync } from "node:fs";
import { connect, createServer, type Socket } from "node:net";

import { LeavingAnswer, LeavingQuestion, type LeavingStatus } from "../gen/godwit/v1/leaving.ts";
import { GodwitError, isErrorCode, messageOf } from "../../shared/error.ts";

export type Question = LeavingQuestion["question"];

const ANSWER_WITHIN_MS = 15_000;

/** The name is no longer than that of the shim's socket, whose length is checked. */
const pathOf = (stateDir: string): string => `${stateDir}/down.sock`;

/** Reads until the peer half-closes the connection. The socket stays open for writing. */
async function readAll(socket: Socket): Promise<Buffer> {
  const chunks: Buffer[] = [];
  socket.on("data", (chunk: Buffer) => chunks.push(chunk));
  await once(socket, "end", { signal: AbortSignal.timeout(ANSWER_WITHIN_MS) });
  return Buffer.concat(chunks);
}

/** Returns the status in an encoded answer, or throws its error. */
export function statusIn(bytes: Uint8Array): LeavingStatus {
  const { error, errorCode, status } = LeavingAnswer.decode(bytes);
  if (status !== undefined) return status;
  throw new GodwitError(isErrorCode(errorCode) ? errorCode : "unavailable", error || "there was no answer");
}

export async function serveSocket(
  stateDir: string,
  answer: (question: Question) => Promise<LeavingStatus>,
): Promise<Disposable> {
  const serve = async (socket: Socket): Promise<void> => {
    let said: Partial<LeavingAnswer>;
    try {
      said = { status: await answer(LeavingQuestion.decode(await readAll(socket)).question) };
    } catch (thrown) {
      const { code, message } = GodwitError.from(thrown);
      said = { errorCode: code, error: message };
    }
    socket.end(LeavingAnswer.encode(LeavingAnswer.create(said)).finish(), () => socket.destroy());
  };
  const server = createServer({ allowHalfOpen: true }, (socket) => {
    socket.on("error", () => undefined); // the asker has gone away
    void serve(socket.unref());
  });
  const path = pathOf(stateDir);
  rmSync(path, { force: true });
  await once(server.listen(path), "listening");
  chmodSync(path, 0o600);
  return { [Symbol.dispose]: () => void server.close() };
}

/** @throws GodwitError `unavailable` if the agent does not answer, or the agent's own error */
export async function askOwnAgent(stateDir: string, question: Question): Promise<LeavingStatus> {
  const socket = connect(pathOf(stateDir));
  socket.end(LeavingQuestion.encode({ question }).finish());
  const bytes = await readAll(socket)
    .catch((cause: unknown) => {
      const why = `the agent of this host does not answer (${messageOf(cause)}); it must run, and only root may ask it`;
      throw new GodwitError("unavailable", why, { cause });
    })
    .finally(() => socket.destroy());
  return statusIn(bytes);
}
