/** Opens the page of a simulated cluster of 1,000 hosts, after a login at a provider. */

import { afterAll, beforeAll, expect, test } from "vitest";

import { startCompanyProvider } from "../../services/web/testing/company-provider.ts";
import { TestProvider } from "../../services/web/testing/provider.ts";
import { LargeCluster } from "../bench/large-cluster.ts";
import { expectAccessible, openTab } from "./browser.ts";

const stack = new AsyncDisposableStack();
let cluster: LargeCluster;

beforeAll(async () => {
  const provider = stack.use(await TestProvider.start());
  cluster = stack.use(await LargeCluster.start(1_000, 50_000, { oidc: provider.config }));
  await cluster.root.setAccess({ subject: "group:ops", grants: [{ role: "viewer", project: "" }] });
});
afterAll(() => stack.disposeAsync());

test("a person logs in with the company's account, pages through the hosts and finds one container", async () => {
  await using tab = await openTab(`http://${cluster.page}/`);
  const { page } = tab;
  await page.getByRole("link", { name: "Log in with your company's account" }).click();
  await page.getByText("user:ada@example.org (viewer)").waitFor();
  await page.getByText("of 50,000 containers running").waitFor();
  await page.evaluate(`
    window.longestTaskMs = 0;
    new PerformanceObserver((list) => {
      for (const { duration } of list.getEntries()) longestTaskMs = Math.max(longestTaskMs, duration);
    }).observe({ type: "longtask" })`);
  for (const first of [25, 49, 73]) {
    await page.getByRole("button", { name: "Next" }).click();
    await page.getByText(`Hosts ${first} to ${first + 23} of 1000`).waitFor();
  }
  expect(await page.locator("*").count()).toBeLessThan(3_000);
  const [{ spec } = {}] = (
    await cluster.root.listContainers({
      node: (await cluster.root.overview({ skip: 999 })).hosts[0]?.stats?.node ?? "",
    })
  ).containers.toSorted((a, b) => (b.spec?.name.length ?? 0) - (a.spec?.name.length ?? 0));
  await page.getByLabel("Search").pressSequentially(spec?.name ?? "");
  await expect.poll(() => page.locator(".tile").allTextContents()).toContain(spec?.name);
  await page.getByRole("link", { name: "Applications" }).click();
  await page.getByText("100 of 100 services steady").waitFor();
  // The screen that is being left has the same figures, and a search of its own.
  await page.getByPlaceholder("Application, service").fill("app99");
  await expect.poll(() => page.getByRole("row").count()).toBe(2);
  await page.getByRole("link", { name: "app99" }).click();
  await page.getByText("and 450 more").waitFor();
  expect(await page.locator("*").count()).toBeLessThan(3_000);
  // The browser reports only tasks of over 50 ms.
  process.stdout.write(`longest task of the page: ${await page.evaluate<number>("longestTaskMs")} ms\n`);
  await expectAccessible(page);
  expect(tab.faults).toEqual([]);
});

test("a return from the provider that this browser has not begun is refused", async () => {
  const answer = await fetch(`http://${cluster.page}/login/return?code=1&state=2`, { redirect: "manual" });
  expect([answer.status, await answer.text()]).toEqual([
    400,
    expect.stringContaining("not begun in this browser"),
  ]);
});

test("a tab refreshes its login, also after a reload, and a copy of the tab gets a login of its own", async () => {
  const scopes = { openid: ["sub"], email: ["email"], offline_access: [] };
  using provider = await startCompanyProvider({
    scopes,
    claims: { email: "ada@example.org" },
    refreshes: "always",
  });
  provider.idTokenSeconds = 8;
  await using small = await LargeCluster.start(1, 0, {
    oidc: { issuer: provider.issuer, clientId: "godwit" },
  });
  await small.root.setAccess({ subject: "user:ada@example.org", grants: [{ role: "viewer", project: "" }] });
  await using tab = await openTab(`http://${small.page}/`);
  const { page } = tab;
  await page.getByRole("link", { name: "Log in with your company's account" }).click();
  await expect.poll(() => provider.refreshes).toBeGreaterThanOrEqual(2);
  // A reload while the answer is under way would lose the new refresh token, and with it the login.
  const msToRefresh = "JSON.parse(sessionStorage['godwit-renewal']).dueAtMs - Date.now()";
  await expect.poll(() => page.evaluate<number>(msToRefresh)).toBeGreaterThan(3_000);
  await page.reload();
  const [copy] = await Promise.all([page.waitForEvent("popup"), page.evaluate("void window.open('/')")]);
  // The provider would end the login if both tabs used the same refresh token.
  await expect.poll(() => provider.refreshes).toBeGreaterThanOrEqual(8);
  for (const one of [page, copy]) await one.getByText("user:ada@example.org (viewer)").waitFor();
  expect(tab.faults).toEqual([]);

  provider.isDisabled = true;
  await page.getByRole("alert").getByText("refuses (invalid_grant").waitFor();
});
