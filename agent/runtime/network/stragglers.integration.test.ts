import { afterEach, beforeEach, expect, test, vi } from "vitest";

import { macBytes } from "../../model/addresses.ts";
import { HOLD_BYTES, PacketSocket } from "../../native/packet-socket.ts";
import { withinNetwork } from "../../native/within-namespace.ts";
import { PacketHold } from "./packet-hold.ts";
import { Stragglers } from "./stragglers.ts";
import { ADDRESS, MAC, TestWire } from "./testing/wire.ts";

let wire: TestWire;
let containerIndex: number;
let awayIndex: number;
beforeEach(async () => {
  wire = await TestWire.make();
  containerIndex = await wire.indexOf(wire.host, "inner");
  awayIndex = await wire.indexOf(wire.far, "inner");
});
afterEach(async () => {
  await wire[Symbol.asyncDispose]();
});

const send = (...messages: string[]): Promise<void> => wire.send(wire.far, ADDRESS, ...messages);
const linkUp = (): Promise<void> => wire.ip(wire.host, ["link set inner master br0"]);
const linkDown = (): Promise<void> => wire.ip(wire.host, ["link set inner nomaster"]);

async function openStragglers(keepsOutgoing: boolean): Promise<Stragglers> {
  const tunnelIndex = await wire.indexOf(wire.host, "tunnel");
  return withinNetwork(wire.path(wire.host), () =>
    Stragglers.open({ containerIndex, tunnelIndex, mac: MAC, keepsOutgoing }),
  );
}

/** Opens the hold of the target, which is the host at the far end. */
async function openHold(): Promise<PacketHold> {
  const tunnelIndex = await wire.indexOf(wire.far, "tunnel");
  return withinNetwork(wire.path(wire.far), () =>
    PacketHold.open({ tunnelIndex, address: ADDRESS, mac: MAC }),
  );
}

test("packets that arrive for an unplugged container follow it to the target, without those that its sockets have", async () => {
  await using here = await wire.listen(wire.inside);
  await using away = await wire.listen(wire.away);
  using stragglers = await openStragglers(false);
  using hold = await openHold();
  await linkUp();

  await send("read");
  stragglers.hearTunnel();
  await send("to one that still has its link");
  await expect.poll(() => here.heard).toHaveLength(2);
  await linkDown();
  stragglers.hearTunnel();
  await send("to one without a link");
  expect(here.heard).toHaveLength(2);

  for (const packet of stragglers.take().late) hold.take(packet);
  expect(stragglers.take().late).toEqual([]);
  hold.begin();
  await send("to its new place");
  expect(hold.deliver(awayIndex)).toBe(2);
  await expect.poll(() => away.heard).toEqual(["to one without a link", "to its new place"]);
});

test("packets from a container on the target arrive once, although both hosts hear them", async () => {
  await using away = await wire.listen(wire.away);
  using stragglers = await openStragglers(false);
  using hold = await openHold();
  await linkUp();
  stragglers.hearTunnel();
  await linkDown();
  await send("before the target knew");
  hold.begin();
  // Two equal datagrams, which must both arrive.
  await send("a", "a", "b");
  for (const packet of stragglers.take().late) hold.take(packet);
  await send("c");
  expect(hold.deliver(awayIndex)).toBe(5);
  await expect.poll(() => away.heard).toEqual(["before the target knew", "a", "a", "b", "c"]);
});

test("a datagram that the source's socket has is not delivered again by the target", async () => {
  await using here = await wire.listen(wire.inside);
  await using away = await wire.listen(wire.away);
  using stragglers = await openStragglers(true);
  using hold = await openHold();
  await linkUp();
  stragglers.hearTunnel();
  hold.begin();
  // A packet of the container draws the source's bridge back to it.
  await wire.send(wire.inside, "10.80.0.1", "here I am");
  await send("to both");
  await expect.poll(() => here.heard).toEqual(["to both"]);
  await linkDown();
  await send("afterwards");
  const { inSockets, late } = stragglers.take();
  for (const packet of inSockets) hold.take(packet, true);
  for (const packet of late) hold.take(packet);
  hold.deliver(awayIndex);
  await expect.poll(() => away.heard).toEqual(["afterwards"]);
});

test("packets that arrive between the announcement and the unplugging follow the container", async () => {
  await using here = await wire.listen(wire.inside);
  using stragglers = await openStragglers(false);
  using hold = await openHold();
  await linkUp();
  stragglers.hearTunnel();
  hold.begin();
  // The source's bridge has learnt that the container is behind the tunnel, and sends nothing back there.
  await send("into the gap");
  expect(here.heard).toEqual([]);
  expect(stragglers.take().late).toHaveLength(1);
});

test.each([true, false])(
  "a container resumed on its source host gets the packets that arrived while it was unplugged, each once (%s)",
  async (isCheckpoint) => {
    await using here = await wire.listen(wire.inside);
    using stragglers = await openStragglers(isCheckpoint);
    await linkUp();
    stragglers.hearTunnel();
    await send("to a frozen one");
    await linkDown();
    await send("to one without a link", "another");
    // The container was on its way to another host, but is resumed here.
    if (!isCheckpoint) expect(stragglers.take().late).toHaveLength(2);
    await linkUp();
    expect(stragglers.deliver()).toBe(2);
    await send("afterwards");
    await expect
      .poll(() => here.heard)
      .toEqual(["to a frozen one", "to one without a link", "another", "afterwards"]);
    expect(stragglers.deliver()).toBe(0);
  },
);

test.each(["before", "after"])(
  "a target that gives up %s the thaw returns what it has held, and the container gets each packet once",
  async (order) => {
    await using here = await wire.listen(wire.inside);
    using stragglers = await openStragglers(true);
    using target = new DisposableStack();
    const hold = target.use(await openHold());
    await wire.ip(wire.host, ["addr add 10.80.0.2/24 dev br0", `neigh add ${ADDRESS} lladdr ${MAC} dev br0`]);
    await linkUp();
    stragglers.hearTunnel();
    hold.begin();
    await linkDown();
    await wire.send(wire.host, ADDRESS, "heard by both");
    await send("from the target");
    if (order === "before") target.dispose();
    await linkUp();
    stragglers.deliver();
    using _returned = stragglers.deliverReturned();
    // The container has not announced itself, so the source's bridge still sends its packets to the target.
    await wire.send(wire.host, ADDRESS, "only at the target");
    target.dispose();
    await wire.send(wire.host, ADDRESS, "later");
    await expect
      .poll(() => here.heard)
      .toEqual(["heard by both", "from the target", "only at the target", "later"]);
  },
);

test("packets from a container on the same host reach a checkpointed container too", async () => {
  await using here = await wire.listen(wire.inside);
  using stragglers = await openStragglers(true);
  await wire.ip(wire.host, ["addr add 10.80.0.2/24 dev br0", `neigh add ${ADDRESS} lladdr ${MAC} dev br0`]);
  await linkUp();
  stragglers.hearTunnel();
  await linkDown();
  await wire.send(wire.host, ADDRESS, "from next door");
  await linkUp();
  expect(stragglers.deliver()).toBe(1);
  await expect.poll(() => here.heard).toEqual(["from next door"]);
});

test("a container that falls asleep does not get a datagram that its new link has heard already", async () => {
  await using here = await wire.listen(wire.inside);
  // The sleeper's link is a new one, so the stragglers do not hear it.
  const tunnelIndex = await wire.indexOf(wire.host, "tunnel");
  const inHost = <T>(open: () => T): T => withinNetwork(wire.path(wire.host), open);
  using atLink = inHost(() => PacketSocket.open(containerIndex, HOLD_BYTES));
  const stragglers = inHost(() =>
    Stragglers.open({ containerIndex: 1, tunnelIndex, mac: MAC, keepsOutgoing: true }),
  );
  using hold = stragglers.asHold();
  stragglers.hearTunnel();
  atLink.hear(macBytes(MAC));
  await send("in the gap");
  await linkUp();
  await send("to both");
  hold.end();
  expect(
    hold.deliver(
      containerIndex,
      atLink.take().map(({ packet }) => packet),
    ),
  ).toBe(1);
  await expect.poll(() => here.heard).toEqual(["to both", "in the gap"]);
});

test("no packet is lost when the tunnel was down for a moment", async () => {
  using stragglers = await openStragglers(true);
  stragglers.hearTunnel();
  await send("before");
  await wire.ip(wire.host, ["link set tunnel down", "link set tunnel up"]);
  await vi.waitFor(async () => {
    await send("again and again");
    expect(stragglers.take().late.length).toBeGreaterThan(0);
  }, 60_000);
});

test("packets that have been kept too long are not delivered", async () => {
  await using here = await wire.listen(wire.inside);
  using stragglers = await openStragglers(true);
  stragglers.hearTunnel();
  await send("long ago");
  await linkUp();
  vi.spyOn(performance, "now").mockReturnValue(performance.now() + 61_000);
  try {
    expect(stragglers.deliver()).toBe(0);
  } finally {
    vi.restoreAllMocks();
  }
  await send("now");
  await expect.poll(() => here.heard).toEqual(["now"]);
});

test("packets for other containers, or of an invalid size, are refused", async () => {
  using hold = await openHold();
  const packet = (mac: Buffer, bytes: number): Buffer => Buffer.concat([Buffer.alloc(10), mac], bytes);
  hold.take(packet(macBytes(MAC), 100));
  for (const wrong of [
    packet(macBytes("02:57:0a:50:00:0a"), 100),
    packet(macBytes(MAC), 70_000),
    Buffer.alloc(4),
  ])
    expect(() => hold.take(wrong)).toThrow(expect.objectContaining({ code: "corrupt" }));
});
