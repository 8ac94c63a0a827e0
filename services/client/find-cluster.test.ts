import { chmodSync, mkdirSync, mkdtempDisposableSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";

import { afterAll, expect, test } from "vitest";

import { selectContext } from "./contexts.ts";
import { findCluster } from "./find-cluster.ts";

const home = mkdtempDisposableSync(`${tmpdir()}/godwit-contexts-`);
afterAll(() => home.remove());
const folder = `${home.path}/.config/godwit/contexts`;
mkdirSync(folder, { recursive: true });
for (const [file, text] of Object.entries({
  current: "prod\n",
  "prod.json": JSON.stringify({ api: "prod:1", ca: "prod's", token: "p" }),
  "test.json": JSON.stringify({ api: "test:1", ca: "test's", cert: "/c", key: "/k" }),
  "left.json": JSON.stringify({ api: "unix:/api", isLoggedOut: true }),
  "torn.json": '{"token": "secret',
  "open.json": JSON.stringify({ api: "unix:/api" }),
}))
  writeFileSync(`${folder}/${file}`, text, { mode: 0o600 });
chmodSync(`${folder}/open.json`, 0o644);

function find(variables: Record<string, string>, { api, context }: { api?: string; context?: string } = {}) {
  const env = { HOME: home.path, ...variables };
  if (context !== undefined) selectContext(context, env);
  return findCluster(api, env).addresses[0];
}
const PROD = { target: "prod:1", token: "p", tls: { ca: "prod's" } };
const TEST = { target: "test:1", tls: { ca: "test's", cert: "/c", key: "/k" } };
const OTHER = { GODWIT_API: "other:1", GODWIT_TLS_CA: "/ca", GODWIT_TOKEN: "o" };

test.each([
  ["the current context", {}, {}, PROD],
  ["GODWIT_CONTEXT", { GODWIT_CONTEXT: "test" }, {}, TEST],
  ["a token in place of the context's", { GODWIT_TOKEN: "t" }, {}, { ...PROD, token: "t" }],
  [
    "a certificate in place of the context's token",
    { GODWIT_TLS_CERT: "/c", GODWIT_TLS_KEY: "/k" },
    {},
    { target: "prod:1", tls: { ...TEST.tls, ca: "prod's" } },
  ],
  [
    "the variables",
    { ...OTHER, GODWIT_CONTEXT: "test" },
    {},
    { target: "other:1", token: "o", tls: { ca: "/ca" } },
  ],
  ["GODWIT_API without the context's token", { GODWIT_API: "unix:/api" }, {}, { target: "unix:/api" }],
  ["--api without the context's token", {}, { api: "unix:/api" }, { target: "unix:/api" }],
  ["--context without the other cluster's token", OTHER, { context: "test" }, TEST],
])("a command uses %s", (_, variables, flags, address) => {
  expect(find(variables, flags)).toEqual(address);
});

test("GODWIT_DEV_DATA wins over the current context", () => {
  expect(() => find({ GODWIT_DEV_DATA: home.path })).toThrow("no cluster is running in");
});

test.each([
  ["left", "you are not logged in to left"],
  ["torn", /is damaged \(it is not JSON\)/],
  ["open", "other users can open"],
  ["none", "you have left, open, prod, test, torn"],
  ["../prod", "is not a context's name"],
])("the context %s is an error, and no other cluster is used instead", (context, reason) => {
  expect(() => find({}, { context })).toThrow(reason);
});
