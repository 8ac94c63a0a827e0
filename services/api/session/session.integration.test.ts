/** Tests exec and logs over the API. What agents say follows a script. */

import { status } from "@grpc/grpc-js";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import type { ExecRequest, ExecResponse, LogsResponse } from "../../../proto/gen/godwit/v1/api.ts";
import { MigrationMode } from "../../../proto/gen/godwit/v1/spec.ts";
import { NatsServer } from "../../../test/support/nats-server.ts";
import { SimulatedAgent } from "../../../scheduler/testing/simulated-agent.ts";
import { tarOf } from "../image/testing/archives.ts";
import { serveExec, serveLogs } from "../testing/scripted-sessions.ts";
import { ApiCluster, ask, messages } from "../testing/api-cluster.ts";

let cluster: ApiCluster;
beforeAll(async () => {
  cluster = await ApiCluster.start(
    () => NatsServer.start(),
    (url, name) => SimulatedAgent.start(url, name),
  );
  await cluster.importTar("base", await tarOf([{ name: "bin/app", content: "app" }]));
});
afterAll(async () => {
  await cluster[Symbol.asyncDispose]();
});

function exec(
  nameOrId: string,
  command: string[],
  requests: ExecRequest["part"][] = [],
): AsyncGenerator<ExecResponse> {
  const call = cluster.client.exec();
  call.write({
    part: {
      $case: "start",
      value: {
        nameOrId,
        command,
        tty: false,
        stdin: true,
        env: {},
        user: "",
        workingDir: "",
        rows: 0,
        columns: 0,
      },
    },
  });
  for (const part of requests) call.write({ part });
  return messages(call);
}

describe("exec", () => {
  test("passes on input, more output than the window holds, and the exit code", async () => {
    await cluster.run("shell", "n1");
    const total = 6 * 2 ** 20;
    let credit = 0;
    let sent = 0;
    let input = Buffer.alloc(0);
    using _service = serveExec(cluster, "n1", (frame, send) => {
      if (frame?.$case === "credit") credit += frame.value;
      if (frame?.$case === "stdin") input = Buffer.concat([input, frame.value]);
      if (frame?.$case !== "credit" && frame?.$case !== "stdinClosed") return;
      for (; sent < total && credit >= 65_536; sent += 65_536, credit -= 65_536)
        send({ $case: "stdout", value: Buffer.alloc(65_536, sent / 65_536) });
      if (sent === total && frame.$case === "credit") send({ $case: "exit", value: { code: 42, error: "" } });
    });
    let received = 0;
    let inOrder = true;
    let exitCode = -1;
    for await (const { part } of exec(
      "shell",
      ["cat"],
      [
        { $case: "stdin", value: Buffer.from("hello") },
        { $case: "stdinClosed", value: true },
      ],
    )) {
      if (part?.$case === "stdout") {
        inOrder &&= part.value.every((byte) => byte === (received / 65_536) % 256);
        received += part.value.length;
      } else if (part?.$case === "exitCode") exitCode = part.value;
    }
    expect({ received, exitCode, input: input.toString() }).toEqual({
      received: total,
      exitCode: 42,
      input: "hello",
    });
    await cluster.remove("shell");
  });

  test("reports why a command cannot run, and kills it when the client leaves", async () => {
    await cluster.run("shell", "n1");
    await expect(Array.fromAsync(exec("shell", []))).rejects.toMatchObject({ code: status.INVALID_ARGUMENT });
    await expect(Array.fromAsync(exec("shell", ["ls"]))).rejects.toMatchObject({
      code: status.UNAVAILABLE,
      details: expect.stringContaining("agent of n1 is not connected"),
    });
    {
      using _service = serveExec(cluster, "n1", (frame, send) => {
        if (frame === undefined) send({ $case: "exit", value: { code: 127, error: "no such program" } });
      });
      expect(await Array.fromAsync(exec("shell", ["nope"]))).toMatchObject([
        { part: { $case: "stderr" } },
        { part: { $case: "exitCode", value: 127 } },
      ]);
    }
    {
      const killed = Promise.withResolvers<void>();
      using _service = serveExec(cluster, "n1", (frame, send) => {
        if (frame === undefined) send({ $case: "stdout", value: Buffer.from("tick") });
        if (frame?.$case === "kill") killed.resolve();
      });
      for await (const _ of exec("shell", ["sleep"])) break;
      await killed.promise;
    }
    await ask((done) => cluster.client.setDesired({ nameOrId: "shell", action: "stop" }, done));
    await cluster.until(
      "it to stop",
      () =>
        Object.values(cluster.scheduler.state().containers)[0]?.allocation?.state ===
        "ALLOCATION_STATE_EXITED",
    );
    await expect(Array.fromAsync(exec("shell", ["ls"]))).rejects.toMatchObject({
      code: status.FAILED_PRECONDITION,
      details: expect.stringContaining("shell is stopped"),
    });
    await cluster.remove("shell");
  });

  test("ends with a clear error when the container moves", async () => {
    await cluster.run("shell", "n1");
    using _service = serveExec(cluster, "n1", (frame, send) => {
      if (frame === undefined) send({ $case: "stdout", value: Buffer.from("begun") });
    });
    const session = exec("shell", ["sleep"])[Symbol.asyncIterator]();
    await session.next();
    await ask((done) =>
      cluster.client.move(
        {
          nameOrId: "shell",
          node: "n2",
          mode: MigrationMode.AUTO,
          blackoutBudgetMs: 0,
          bandwidthBytesPerSecond: 0,
          dryRun: false,
        },
        done,
      ),
    );
    await expect(session.next()).rejects.toMatchObject({
      code: status.UNAVAILABLE,
      details: "the container moved to n2 during the session; run the command again",
    });
    await cluster.remove("shell");
  });
});

const textOf = (parts: readonly LogsResponse[]): string =>
  parts.map((part) => `${part.stdout.toString()}${part.stderr.toString()}`).join("");

describe("logs", () => {
  const line = (i: number): string =>
    `${i % 3 === 0 ? "e" : "o"} 2026-01-01T00:00:0${i % 10}.000Z line ${i}\n`;

  test("are separated into stdout and stderr, with times on request", async () => {
    await cluster.run("writer", "n1");
    using _service = serveLogs(
      cluster,
      () => [1, 2, 3].map(line).join(""),
      7,
      () => "done",
    );
    const read = (timestamps: boolean): Promise<LogsResponse[]> =>
      Array.fromAsync(
        messages(
          cluster.client.logs({
            nameOrId: "writer",
            follow: false,
            tail: -1,
            timestamps,
          }),
        ),
      );
    const plain = await read(false);
    expect(textOf(plain)).toBe("line 1\nline 2\nline 3\n");
    expect(plain.map((part) => part.stderr.toString()).join("")).toBe("line 3\n");
    expect(textOf(await read(true))).toBe([1, 2, 3].map((i) => line(i).slice(2)).join(""));
    await cluster.remove("writer");
  });

  test("continue after a move, without lost or repeated lines", async () => {
    await cluster.run("writer", "n1");
    let lines = 50;
    using _service = serveLogs(
      cluster,
      () => Array.from({ length: lines }, (_, i) => line(i)).join(""),
      333,
      (_, node) => (node === "n1" ? "moved" : "done"),
    );
    const reading = Array.fromAsync(
      messages(
        cluster.client.logs({
          nameOrId: "writer",
          follow: true,
          tail: -1,
          timestamps: false,
        }),
      ),
    );
    await ask((done) =>
      cluster.client.move(
        {
          nameOrId: "writer",
          node: "n2",
          mode: MigrationMode.AUTO,
          blackoutBudgetMs: 0,
          bandwidthBytesPerSecond: 0,
          dryRun: false,
        },
        done,
      ),
    );
    lines = 100;
    expect(textOf(await reading)).toBe(Array.from({ length: 100 }, (_, i) => `line ${i}\n`).join(""));
    await cluster.remove("writer");
  });
});
