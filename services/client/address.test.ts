import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { apiAddresses } from "./address.ts";

let folder: string;
beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), "godwit-address-"));
  writeFileSync(join(folder, "api"), "unix:/from/file\n");
});
afterAll(() => rmSync(folder, { recursive: true }));

test("uses the address of the --api flag, then of GODWIT_API, then of the file", () => {
  const file = join(folder, "api");
  expect(apiAddresses("unix:/flag", { GODWIT_API: "unix:/env" }, file)).toEqual([{ target: "unix:/flag" }]);
  expect(apiAddresses(undefined, { GODWIT_API: "/env" }, file)).toEqual([{ target: "unix:/env" }]);
  expect(apiAddresses(undefined, { GODWIT_API: "" }, file)).toEqual([{ target: "unix:/from/file" }]);
  expect(apiAddresses("unix:/a, /b,127.0.0.1:7400", {}).map(({ target }) => target)).toEqual([
    "unix:/a",
    "unix:/b",
    "127.0.0.1:7400",
  ]);
  expect(() => apiAddresses("unix:/a,", {})).toThrow("invalid API address");
  expect(() => apiAddresses(undefined, {}, join(folder, "none"))).toThrow("godwit dev up");
});

test("uses the cluster in GODWIT_DEV_DATA, and no other one when that is not running", () => {
  const file = join(folder, "api");
  const data = join(folder, "second");
  const env = { GODWIT_DEV_DATA: data };
  expect(() => apiAddresses(undefined, env, file)).toThrow(`no cluster is running in ${data}`);
  mkdirSync(join(data, "run"), { recursive: true });
  expect(() => apiAddresses(undefined, env, file)).toThrow(`no cluster is running in ${data}`);
  for (const name of ["api2.sock", "api1.sock"]) writeFileSync(join(data, "run", name), "");
  expect(apiAddresses(undefined, env, file).map(({ target }) => target)).toEqual([
    `unix:${data}/run/api1.sock`,
    `unix:${data}/run/api2.sock`,
  ]);
  expect(apiAddresses(undefined, { ...env, GODWIT_API: "unix:/env" }, file)).toEqual([
    { target: "unix:/env" },
  ]);
  expect(apiAddresses(undefined, { GODWIT_DEV_DATA: "" }, file)).toEqual([{ target: "unix:/from/file" }]);
});

test("uses an address on another host only with TLS", () => {
  const tls = { GODWIT_TLS_CA: "/ca", GODWIT_TLS_CERT: "/cert", GODWIT_TLS_KEY: "/key" };
  expect(apiAddresses("127.0.0.1:7400", {})).toEqual([{ target: "127.0.0.1:7400" }]);
  expect(() => apiAddresses("host.example:7400", {})).toThrow("GODWIT_TLS_CA");
  expect(apiAddresses("host.example:7400", tls)).toEqual([
    { target: "host.example:7400", tls: { ca: "/ca", cert: "/cert", key: "/key" } },
  ]);
  expect(() => apiAddresses("nonsense", {})).toThrow("invalid API address");
});
