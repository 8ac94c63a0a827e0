/** Answers requests for exec and logs in the place of agents, as a test's script says. */

import { randomBytes } from "node:crypto";

import { execSubject, logsSubject } from "../../../proto/contract/subjects.ts";
import {
  ExecFrame,
  ExecOpen,
  ExecOpened,
  LogChunk,
  LogsOpen,
  LogsOpened,
} from "../../../proto/gen/godwit/v1/agent.ts";
import type { ApiCluster } from "./api-cluster.ts";

/** An agent's exec service. `script` is called with each frame from the client. */
export function serveExec(
  { connection }: ApiCluster,
  node: string,
  script: (
    frame: ExecFrame["frame"],
    send: (frame: NonNullable<ExecFrame["frame"]>) => void,
    open: ExecOpen,
  ) => void,
): Disposable {
  const opens = connection.subscribe(execSubject(node), {
    callback: (_, message) => {
      const open = ExecOpen.decode(message.data);
      const inputSubject = `test.input.${randomBytes(6).toString("hex")}`;
      let sequence = 0;
      const send = (frame: NonNullable<ExecFrame["frame"]>): void =>
        connection.publish(
          open.outputSubject,
          ExecFrame.encode({ sequence: (sequence += 1), frame }).finish(),
        );
      inputs.push(
        connection.subscribe(inputSubject, {
          callback: (__, input) => script(ExecFrame.decode(input.data).frame, send, open),
        }),
      );
      message.respond(ExecOpened.encode({ inputSubject, error: "", passing: false }).finish());
      script(undefined, send, open);
    },
  });
  const inputs = [opens];
  return { [Symbol.dispose]: () => inputs.forEach((input) => input.unsubscribe()) };
}

/** Serves the log of one container on both nodes, as agents keep it: the same bytes wherever the container is. */
export function serveLogs(
  { connection }: ApiCluster,
  text: () => string,
  chunkBytes: number,
  reason: (open: LogsOpen, node: string) => string | undefined,
): Disposable {
  const subscriptions = ["n1", "n2"].map((node) =>
    connection.subscribe(logsSubject(node), {
      callback: (_, message) => {
        const open = LogsOpen.decode(message.data);
        message.respond(LogsOpened.encode({ error: "", stopSubject: "" }).finish());
        const send = (chunk: Partial<LogChunk>): void =>
          connection.publish(open.outputSubject, LogChunk.encode(LogChunk.fromPartial(chunk)).finish());
        const data = Buffer.from(text());
        for (let offset = open.fromOffset; offset < data.length; offset += chunkBytes)
          send({ offset, data: data.subarray(offset, offset + chunkBytes) });
        const why = reason(open, node);
        if (why !== undefined) send({ offset: data.length, end: true, reason: why });
      },
    }),
  );
  return { [Symbol.dispose]: () => subscriptions.forEach((subscription) => subscription.unsubscribe()) };
}
