/** Scales, restarts, backs up and restores on the page of a real cluster, and then loses a host. The tests build on each other. */

import { writeFileSync } from "node:fs";

import type { Locator, Page } from "playwright-core";
import { afterAll, beforeAll, expect } from "vitest";

import { uiAddress } from "../../services/dev/web-relay.ts";
import { longTest } from "../ci/test-if.ts";
import { TestCluster } from "../e2e/cluster.ts";
import { expectAccessible, focused, openTab, press, pressByKeys, screenshot, type Tab } from "./browser.ts";

const IDLE = ["sh", "-c", "trap exit TERM; sleep 9999 & wait"];
const COMMAND = `image: redis, command: ${JSON.stringify(IDLE)}`;
const SHOP = `application: shop
services:
  web:
    update: {monitor: 1s}
    container: {${COMMAND}, routes: [shop.test, www.shop.test/cart]}
  db:
    update: {monitor: 1s}
    container: {${COMMAND}, constraints: [disk=fast], volumes: ["data:/data:size=256m"]}
`;

const stack = new AsyncDisposableStack();
const tokens = new Map<string, string>();
let cluster: TestCluster;
let tab: Tab;
let page: Page;

beforeAll(async () => {
  cluster = stack.use(await TestCluster.start(3, { uplink: true }));
  await cluster.must("node", "label", "n2", "disk=fast");
  const file = `${cluster.dev.dataDir}/shop.yaml`;
  writeFileSync(file, SHOP);
  await cluster.must("apply", file);
  await cluster.must("run", "--node", "n2", "--route", "notes.test", "notes", "redis", "--", ...IDLE);
  await cluster.must(
    "run",
    "--node",
    "n2",
    "--volume",
    "orders:/data:size=256m,copies=2",
    "orders",
    "redis",
    "--",
    ...IDLE,
  );
  for (const role of ["operator", "viewer", "viewer:shop", "viewer:blog"])
    tokens.set(role, (await cluster.must("token", "create", role.replace(":", "-"), "--role", role)).trim());
  tab = stack.use(await openTab(uiAddress(cluster.dev.dataDir) ?? ""));
  ({ page } = tab);
});
afterAll(() => stack.disposeAsync());

async function visit(role: string, place: string): Promise<void> {
  await page.evaluate(`location.hash = "token=${tokens.get(role)}"`);
  await page.waitForURL(/#\/$/);
  await page.getByText(`(${role})`).waitFor();
  await page.evaluate(`location.hash = "/${place}"`);
}

/** Checks the page on a wide screen, and on a telephone in the dark. */
async function look(name: string, forManual = false): Promise<void> {
  await screenshot(page, name, { forManual });
  await expectAccessible(page);
  await page.emulateMedia({ colorScheme: "dark" });
  await page.setViewportSize({ width: 360, height: 760 });
  await screenshot(page, `${name}-phone`, { forManual: false });
  await expectAccessible(page);
  await page.emulateMedia({ colorScheme: "light" });
  await page.setViewportSize({ width: 1280, height: 760 });
  expect(tab.faults).toEqual([]);
}

const see = (text: RegExp | string) => page.getByText(text).last().waitFor();
const failure = (text: RegExp) => page.locator(".bad[role=status]").getByText(text).waitFor();
const replicas = () => cluster.json<{ id: string; state: string }[]>("service", "ps", "web.shop");
const states = async () => (await replicas()).map(({ state }) => state);

longTest(
  "applications, services and containers link to their routes, and say if those are not served",
  async () => {
    const links = async (within: Locator): Promise<(string | null)[]> => {
      const all = await within.getByRole("link", { name: ".test" }).all();
      return await Promise.all(all.map((link) => link.getAttribute("href")));
    };
    const ofWeb = ["https://shop.test", "https://www.shop.test/cart"];
    await visit("operator", "container/notes");
    await page.getByRole("dialog").getByText("the ingress is off").waitFor();
    expect(await links(page.getByRole("dialog"))).toEqual(["https://notes.test"]);
    await look("routes-container");
    await cluster.must("ingress", "on");
    await visit("viewer:shop", "applications");
    await see(/^https:\S+ running$/);
    expect(await links(page.getByRole("main"))).toEqual(ofWeb);
    await look("routes");
    for (const name of ["web.shop", "web-1.shop"]) {
      await page.getByRole("link", { name }).click();
      await expect.poll(() => links(page.getByRole("dialog", { name }))).toEqual(ofWeb);
    }
  },
);

longTest("a service is scaled, put to sleep, woken and restarted by keyboard", async () => {
  await visit("operator", "service/web.shop");
  const scale = async (to: number): Promise<void> => {
    await page.getByLabel("Replicas").fill(String(to));
    await pressByKeys(page, "Scale");
  };
  await scale(1e9);
  await failure(/replicas/);
  await scale(2);
  await see("2 of 2 available");
  await scale(0);
  await see("This removes 2 of 2 containers");
  await look("scale");
  expect(await focused(page)).toBe("No");
  await page.keyboard.press("Enter");
  await expect.poll(() => focused(page)).toBe("Scale");

  await pressByKeys(page, "Sleep");
  await expect.poll(states, { interval: 1_000 }).toEqual(["asleep", "asleep"]);
  await page.getByRole("button", { name: "Sleep" }).waitFor({ state: "detached" });
  await pressByKeys(page, "Wake");
  await expect.poll(states, { interval: 1_000 }).toEqual(["running", "running"]);
  await scale(1);
  await pressByKeys(page, "Yes, scale to 1");
  await see("1 of 1 available");

  const before = (await replicas()).map(({ id }) => id);
  await pressByKeys(page, "Restart");
  await pressByKeys(page, "Yes, restart web.shop");
  await page.getByRole("row", { name: /^web-\d.shop running n\d 2/ }).waitFor();
  await page.getByRole("dialog").getByText("steady").waitFor();
  expect((await replicas()).map(({ id }) => before.includes(id))).toEqual([false]);
});

longTest("a backup is restored beside its container, and never over it", async () => {
  await visit("operator", "service/db.shop");
  await press(page, "Back up");
  await failure(/0 of 1 container. db-1.shop: .*backup init/);
  await look("backup-error");
  await cluster.must("backup", "init");
  await press(page, "Back up");
  await see("Backed up: 1 of 1 container.");

  await cluster.sh("orders", "echo monday > /data/day");
  await visit("operator", "container/orders");
  await page.getByRole("dialog").getByText("Facts").waitFor();
  await pressByKeys(page, "Backups");
  await pressByKeys(page, "Back up now");
  await pressByKeys(page, "Restore");
  await cluster.sh("orders", "echo tuesday > /data/day");
  await see("the volume orders-restored-orders. Nothing is replaced");
  await look("restore");
  expect(await cluster.must("ps", "-a")).not.toContain("orders-restored");
  await pressByKeys(page, "Yes, restore");
  await page.getByRole("status").getByRole("link", { name: "orders-restored" }).click();
  await page.getByRole("dialog", { name: "orders-restored" }).locator(".state.running").waitFor();
  expect(await cluster.sh("orders-restored", "cat /data/day")).toContain("monday");
  await cluster.must("rm", "-f", "orders-restored");

  await visit("operator", "backups");
  await page
    .getByRole("row", { name: /^orders/ })
    .getByRole("button")
    .click();
  await press(page, "Yes, restore");
  await failure(/there is a container named orders already/);
  await look("backups");
  expect(await cluster.sh("orders", "cat /data/day")).toContain("tuesday");
  await cluster.must("volume", "rm", "orders-restored-orders");
});

longTest("a volume returns to a snapshot once its container is stopped", async () => {
  await cluster.must("volume", "snapshot", "create", "orders", "early");
  await cluster.sh("orders", "touch /data/late");
  await visit("operator", "volume/orders");
  await pressByKeys(page, "Restore early");
  await see("This replaces all files of orders");
  await look("snapshot");
  await press(page, "Yes, replace the files");
  await failure(/stop/);
  await cluster.must("stop", "orders");
  await press(page, "Restore early");
  await press(page, "Yes, replace the files");
  await see("orders has the files of early again");
  await cluster.must("start", "orders");
  expect(await cluster.sh("orders", "ls /data")).not.toContain("late");
});

longTest("a viewer gets none of these buttons", async () => {
  for (const [place, text, buttons] of [
    ["service/web.shop", "Revisions", ["Close"]],
    ["volume/orders", "before-restore", ["Close"]],
    ["host/n2", "Machine", ["Close", "Plan a drain"]],
    ["backups", "not yet", []],
  ] as const) {
    await visit("viewer", place);
    await see(text);
    expect(await page.getByRole("main").getByRole("button").allTextContents()).toEqual(buttons);
  }
});

longTest(
  "a lost host is one cause with the consequences that what-if foretold, and hides no other warning",
  async () => {
    await expect.poll(() => cluster.must("what-if", "n2"), { interval: 1_000 }).toContain("from its replica");
    await visit("operator", "host/n2");
    await pressByKeys(page, "What if it is lost?");
    for (const name of [
      /^db-1.shop waits for n2.*volume copies/,
      /^notes waits for n2/,
      /^orders starts on n\d from its replica/,
    ])
      await page.getByRole("row", { name }).waitFor();
    await look("what-if");
    await press(page, "Close");

    await cluster.dev.setSilent("n2", true);
    const loss = page.getByRole("region", { name: "Lost hosts" });
    const follows = () =>
      loss.getByRole("list", { name: "What follows" }).getByRole("listitem").allTextContents();
    await loss.getByRole("heading", { name: "Host n2 is lost" }).waitFor();
    await screenshot(page, "lost-early", { forManual: false });
    await expect
      .poll(follows, { interval: 500 })
      .toEqual([
        "Services that are down: db.shop",
        "Containers that wait: notes, db-1.shop",
        "Volumes out of reach: db-1-data.shop",
      ]);
    await loss.getByText("godwit start --anew notes").waitFor();
    await page.getByRole("region", { name: "Warnings" }).getByText("container orders failed over").waitFor();
    await press(page, "Acknowledge the losses");
    await expect.poll(() => page.locator(".notice").allTextContents(), { interval: 500 }).toHaveLength(1);
    await look("lost", true);
    const status = await cluster.must("status");
    for (const text of ["node n2 is lost", "for files on lost nodes", "db.shop has no available replica"])
      expect(status).toContain(text);

    await cluster.must("run", "--detach", "--constraint", "gpu=yes", "stuck", "redis", "--", ...IDLE);
    await page.getByRole("region", { name: "Warnings" }).getByText("container stuck is waiting").waitFor();
    await visit("viewer:blog", "");
    await see("of 3 hosts ready");
    expect(await loss.count()).toBe(0);
    await visit("viewer:shop", "");
    await expect.poll(follows).toContain("Containers that wait: db-1.shop");
    expect(await loss.textContent()).not.toMatch(/notes|orders/);
    await cluster.dev.setSilent("n2", false);
    await loss.waitFor({ state: "detached" });
  },
);
