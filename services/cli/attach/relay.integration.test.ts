/** Tests agent/c/relay against this side of its protocol, in a network namespace of their own. */

import { spawn } from "node:child_process";
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { expect, onTestFinished, test } from "vitest";

import { CHUNK_BYTES, RelayPosition } from "./relay-protocol.ts";

const RELAY = `${process.env["GODWIT_PREFIX"] ?? "/opt/godwit"}/tools/bin/godwit-relay`;

/** Starts a relay whose command waits for the first client. */
async function serve(modes: string, script: string) {
  const words = ["-n", "sh", "-c", 'echo; exec "$@"', "-", RELAY, "serve", modes, "sh", "-c", script];
  const relay = spawn("unshare", words, { stdio: ["ignore", "pipe", "ignore"] });
  onTestFinished(() => void relay.kill("SIGKILL"));
  const exit = once(relay, "exit");
  await once(relay.stdout.resume(), "data");
  const connect = () => spawn("nsenter", [`--net=/proc/${relay.pid}/ns/net`, RELAY, "connect"]);
  return { relay, exit, connect };
}

/** Runs a client to the relay's end, and cuts each connection after it has received `cutAfterBytes`. */
async function attach(modes: string, script: string, input: Buffer, cutAfterBytes = Infinity) {
  const { connect, exit, relay } = await serve(modes, script);
  const position = new RelayPosition(randomBytes(8));
  const output = { stdout: [] as Buffer[], stderr: [] as Buffer[] };
  let [sent, connections] = [0, 0];
  while (relay.exitCode === null) {
    const link = connect();
    const closed = once(link, "close");
    link.stdin.on("error", () => undefined).write(position.greet({ rows: 31, columns: 300 }));
    let received = 0;
    for await (const bytes of link.stdout as AsyncIterable<Buffer>) {
      for (const one of position.receive(bytes)) output[one.stream].push(one.bytes);
      if ((received += bytes.length) > cutAfterBytes) break;
      link.stdin.write(position.confirm());
      while (sent < input.length && position.takesInput) {
        link.stdin.write(position.input(input.subarray(sent, (sent += CHUNK_BYTES))));
        if (sent >= input.length) link.stdin.write(position.finish("input"));
      }
    }
    link.kill("SIGKILL");
    await closed;
    connections += Number(received > 0);
  }
  const [code] = (await exit) as [number];
  return {
    code,
    connections,
    stdout: Buffer.concat(output.stdout),
    stderr: Buffer.concat(output.stderr).toString(),
  };
}

test("every byte arrives once in both directions, although the connection keeps breaking", async () => {
  const input = randomBytes(3_000_000);
  const { stdout, ...rest } = await attach("-ia", "cat; printf end >&2; exit 3", input, 500_000);
  expect(stdout.equals(input)).toBe(true);
  expect(rest).toMatchObject({ code: 3, stderr: "end" });
  expect(rest.connections).toBeGreaterThan(3);
});

test("a terminal has the client's size from the start, and a signal's number is in the exit code", async () => {
  const { code, stdout } = await attach("-ta", "stty size; kill -TERM $$", Buffer.alloc(0));
  expect([code, stdout.toString()]).toEqual([143, "31 300\r\n"]);
});

test("a client whose place another has taken is told so", async () => {
  const { connect } = await serve("-ia", "exec cat");
  const greet = async (position: RelayPosition): Promise<void> => {
    for (let isDone = false; !isDone;) {
      const link = connect();
      link.stdin.on("error", () => undefined).write(position.greet({ rows: 0, columns: 0 }));
      let received = 0;
      for await (const bytes of link.stdout as AsyncIterable<Buffer>) {
        position.receive(bytes);
        if ((isDone = (received += bytes.length) > 1)) break;
      }
      link.kill("SIGKILL");
    }
  };
  const first = new RelayPosition(randomBytes(8));
  await greet(first);
  await greet(new RelayPosition(randomBytes(8)));
  await expect(greet(first)).rejects.toThrow("another client has attached");
});
