import { execFileSync } from "node:child_process";
import { createHash, randomBytes } from "node:crypto";
import { once } from "node:events";
import { mkdtempDisposableSync } from "node:fs";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";
import { tmpdir } from "node:os";
import { setTimeout as delay } from "node:timers/promises";

import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";

import { systemClock } from "./clock.ts";
import { DirectPort } from "./direct-line.ts";
import { openReceiver, type ReceiverOptions } from "./receiver.ts";
import { openSender, type SenderOptions } from "./sender.ts";
import { pairOfEnds } from "./testing/ends.ts";
import { accessTo, TestHost } from "./testing/host.ts";
import { NatsServer } from "../../test/support/nats-server.ts";

const MIB = 1024 * 1024;
const NOISE = randomBytes(MIB);
const HERE = "127.0.0.1";
let server: NatsServer;
let migrations = 0;

beforeAll(async () => void (server = await NatsServer.start()));
afterAll(() => server[Symbol.asyncDispose]());

function hostAt(port = server.port, options: ConstructorParameters<typeof TestHost>[1] = {}): TestHost {
  const host = new TestHost(port, options);
  onTestFinished(() => host[Symbol.dispose]());
  return host;
}

test.each(["source", "target"] as const)(
  "a %s that waits for its peer outlasts the timeout",
  async (first) => {
    const { source, target } = pairOfEnds(`lines-${++migrations}`);
    const common = { streams: hostAt(), signal: new AbortController().signal, waitsForPeer: true };
    // The clock stops before the peer comes, so that a busy machine cannot make the stream time out afterwards.
    const endMs = performance.now() + 450;
    const clock = { ...systemClock, nowMs: () => Math.min(endMs, performance.now()) };
    const early = { ...common, clock, idleTimeoutMs: 200 };
    const peerComes = delay(500);
    const [sender, receiver] = await Promise.all(
      first === "source"
        ? [
            openSender({ ...early, ends: source }),
            peerComes.then(() => openReceiver({ ...common, ends: target })),
          ]
        : [
            peerComes.then(() => openSender({ ...common, ends: source })),
            openReceiver({ ...early, ends: target }),
          ],
    );
    expect(await Promise.all([sender.finish(), Array.fromAsync(receiver.chunks())])).toEqual([undefined, []]);
  },
);

/** Opens both ends. Each address is where that end expects the other. */
async function open(
  [from, to]: readonly [TestHost, TestHost],
  addresses: { readonly source?: string; readonly target?: string } = {},
  options: Partial<SenderOptions & ReceiverOptions> = {},
) {
  const { source, target } = pairOfEnds(`lines-${++migrations}`);
  const common = { signal: new AbortController().signal, ...options };
  const receiver = await openReceiver({
    ...common,
    streams: to,
    ends: { ...target, peerAddress: addresses.target },
  });
  const sender = await openSender({
    ...common,
    streams: from,
    ends: { ...source, peerAddress: addresses.source },
  });
  const [sent, received] = [createHash("sha256"), createHash("sha256")];
  const receiving = (async () => {
    for await (const chunk of receiver.chunks()) received.update(chunk);
  })();
  receiving.catch(() => undefined); // awaited by `finish`
  return {
    sender,
    receiver,
    send: async (megabytes: number): Promise<void> => {
      for (let at = 0; at < megabytes; at += 1) {
        sent.update(NOISE.subarray(at));
        await sender.write(NOISE.subarray(at));
      }
    },
    finish: async (): Promise<void> => {
      await Promise.all([sender.finish(), receiving]);
      expect(received.digest("hex")).toBe(sent.digest("hex"));
    },
  };
}

async function freePort(): Promise<number> {
  await using probe = createServer().listen(0, HERE);
  await once(probe, "listening");
  return (probe.address() as AddressInfo).port;
}

/** Passes connections to 127.0.0.2 on to the same port of 127.0.0.1, until they are reset or their packets dropped. */
async function middleman(port: number) {
  const sockets: Socket[] = [];
  const proxy = createServer((near) => {
    const far = connect(port, HERE);
    for (const one of [near, far]) sockets.push(one.on("error", () => undefined));
    near.pipe(far).pipe(near);
  });
  await once(proxy.listen(port, "127.0.0.2"), "listening");
  const reset = (): void => sockets.forEach((one) => one.destroy());
  onTestFinished(() => void (reset(), proxy.close()));
  return { reset, drop: (): void => sockets.forEach((one) => one.unpipe().resume()) };
}

describe("a direct link", () => {
  test("carries a stream without NATS", async () => {
    await using own = await NatsServer.start();
    const hosts = [hostAt(own.port), hostAt(own.port)] as const;
    const { finish, send, sender } = await open(hosts, { source: HERE, target: HERE });
    await expect.poll(() => sender.way).toBe("direct");
    await sender.drain();
    expect(hosts.flatMap(({ warnings }) => warnings)).toEqual([]);
    await own.kill();
    await send(20);
    await finish();
    expect(sender.way).toBe("direct");
  });

  test.each([
    ["neither end allows", {}, "nats", /^$/],
    ["the receiver does not allow", { source: HERE }, "fallback", /has not connected/],
    ["is refused", { source: HERE, target: "127.0.0.3" }, "fallback", /ECONNREFUSED/],
    ["comes from another address", { source: "127.0.0.3", target: HERE }, "fallback", /has not connected/],
  ])("that %s leaves the stream to NATS", async (_, addresses, way, warning) => {
    const hosts = [hostAt(), hostAt()] as const;
    const { finish, send, sender } = await open(hosts, addresses);
    await send(10);
    await finish();
    expect(sender.way).toBe(way);
    expect(hosts.flatMap(({ warnings }) => warnings).join()).toMatch(warning);
  });

  test("whose port is taken leaves the stream to NATS", async () => {
    const from = hostAt(server.port, { directPort: server.port });
    const { finish, send, sender } = await open([from, hostAt()], { source: HERE, target: HERE });
    await send(2);
    await finish();
    expect([sender.way, ...from.warnings]).toEqual(["fallback", expect.stringContaining("EADDRINUSE")]);
  });

  test.each(["reset", "drop"] as const)("that breaks (%s) hands the rest to NATS", async (fault) => {
    const directPort = await freePort();
    const between = await middleman(directPort);
    const from = hostAt(server.port, { directPort });
    const { finish, send, sender } = await open([from, hostAt()], { source: HERE, target: "127.0.0.2" });
    await expect.poll(() => sender.way).toBe("direct");
    await send(12);
    between[fault]();
    await send(12);
    await finish();
    expect([sender.way, from.warnings.length]).toEqual(["fallback", 1]);
  });

  test("takes only the right ticket from the right address, says nothing, and then closes its port", async () => {
    const arrived: Socket[] = [];
    using expectation = new DirectPort(HERE, 0).expect(HERE, (socket) => arrived.push(socket.destroy()));
    const { port, ticket } = await expectation.offer;
    const answerTo = async (bytes: Uint8Array, localAddress = HERE): Promise<number | string> => {
      const socket = connect({ host: HERE, port, localAddress }).resume();
      let refusal: string | undefined;
      socket.on("error", ({ code }: NodeJS.ErrnoException) => code === "ECONNREFUSED" && (refusal = code));
      socket.write(bytes);
      await new Promise((resolve) => socket.once("close", resolve));
      return refusal ?? socket.bytesRead;
    };
    const wrong = [answerTo(randomBytes(32)), answerTo(NOISE), answerTo(ticket, "127.0.0.3")];
    expect([await Promise.all(wrong), arrived.length]).toEqual([[0, 0, 0], 0]);
    await answerTo(ticket);
    expect([arrived.length, await answerTo(ticket)]).toEqual([1, "ECONNREFUSED"]);
  });
});

describe("a blackout's bytes", () => {
  test("do not wait for the rate limit, which holds again afterwards", async () => {
    const { receiver, send, sender } = await open([hostAt(), hostAt()], {}, { bytesPerSecond: 1_000 });
    await send(2);
    sender.hurry();
    await send(10);
    await sender.drain();
    sender.relax();
    const before = receiver.receivedBytes;
    await send(2);
    await new Promise((resolve) => setTimeout(resolve, 100));
    expect(receiver.receivedBytes - before).toBeLessThan(MIB / 2);
    sender.abort("enough");
  });

  test.each(["source", "target"] as const)("make the other streams of their %s give way", async (shared) => {
    const [source, target, third] = [hostAt(), hostAt(), hostAt()];
    const urgent = await open([source, target]);
    const other = await open(shared === "source" ? [source, third] : [third, target]);
    urgent.sender.hurry();
    await expect.poll(() => target.hasBlackout).toBe(true);
    await other.send(1);
    await other.sender.drain();
    const [beganAt, before] = [performance.now(), other.receiver.receivedBytes];
    const sending = other.send(30);
    await urgent.send(30);
    await urgent.sender.drain();
    const allowed = ((performance.now() - beganAt) / 1000) * 4 * MIB + MIB;
    expect(other.receiver.receivedBytes - before).toBeLessThan(allowed);
    await urgent.finish();
    expect([source.hasBlackout, target.hasBlackout]).toEqual([false, false]);
    await sending;
    await other.finish();
  });
});

describe("a connection to NATS", () => {
  test("logs in with the present password, and keeps trying after a refusal", async () => {
    await using own = await NatsServer.start({ extra: "authorization { user: u, password: right }" });
    let password = "wrong";
    const host = hostAt(own.port, {
      nats: { ...accessTo(own.port), login: { user: "u", password: () => password } },
    });
    const opening = open([host, host]);
    await expect.poll(() => host.warnings.join()).toContain("Authorization Violation");
    password = "right";
    await (await opening).finish();
  });

  test("follows the agent's own connection to another server", async () => {
    await using first = await NatsServer.start();
    let { port } = first;
    const host = hostAt(port, { nats: { name: "test", connection: { getServer: () => `${HERE}:${port}` } } });
    const { finish, send } = await open([host, host]);
    await send(3);
    ({ port } = server);
    await first.kill();
    await send(10);
    await finish();
    expect(host.warnings).not.toEqual([]);
  });

  test("uses TLS with a certificate, and refuses a server with another name", async () => {
    using folder = mkdtempDisposableSync(`${tmpdir()}/godwit-lines-`);
    const [certFile, keyFile] = [`${folder.path}/cert`, `${folder.path}/key`];
    const request = "req -x509 -newkey ed25519 -nodes -subj /CN=x -addext subjectAltName=DNS:nats.example";
    execFileSync("openssl", [...request.split(" "), "-out", certFile, "-keyout", keyFile], {
      stdio: "ignore",
    });
    const files = `cert_file: "${certFile}", key_file: "${keyFile}", ca_file: "${certFile}"`;
    await using own = await NatsServer.start({
      extra: `tls { ${files}, verify: true, handshake_first: true }`,
    });
    const nats = { ...accessTo(own.port), tls: { certFile, keyFile, caFile: certFile } };
    const host = hostAt(own.port, { nats: { ...nats, serverNames: ["nats.example"] } });
    const { finish, send } = await open([host, host]);
    await send(10);
    await finish();

    const wary = hostAt(own.port, { nats });
    open([wary, wary]).catch(() => undefined);
    await expect.poll(() => wary.warnings.join()).toContain("does not match");
  });
});
