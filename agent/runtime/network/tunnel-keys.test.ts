import { mkdtempDisposableSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";

import { expect, test } from "vitest";

import { generateIdentity } from "../../stream/identity.ts";
import { KEY_LIFE_MS, sharedSecret, TunnelKeys } from "./tunnel-keys.ts";

test("an old key stays in use, also after a restart, until the cluster knows the new one", () => {
  using folder = mkdtempDisposableSync(`${tmpdir()}/godwit-keys-`);
  const file = `${folder.path}/tunnel-keys.json`;
  writeFileSync(file, "damaged");
  const first = new TunnelKeys(folder.path).choose("", 0);
  const keys = new TunnelKeys(folder.path);
  expect([keys.choose(first.publicKey, KEY_LIFE_MS), keys.offered]).toEqual([first, first]);

  expect(keys.choose(first.publicKey, KEY_LIFE_MS + 1)).toEqual(first);
  const second = keys.offered;
  expect(second?.publicKey).not.toBe(first.publicKey);
  const restarted = new TunnelKeys(folder.path);
  expect([restarted.choose(first.publicKey, KEY_LIFE_MS + 2), restarted.offered]).toEqual([first, second]);

  expect(restarted.choose(second?.publicKey ?? "", KEY_LIFE_MS + 3)).toEqual(second);
  expect(readFileSync(file, "utf8")).not.toContain(first.privateKey);
  expect(statSync(file).mode & 0o777).toBe(0o600);
});

test("two hosts share a secret that a third lacks, and an unusable key gives none", () => {
  const [a, b, c] = [generateIdentity(), generateIdentity(), generateIdentity()];
  expect(sharedSecret(a, b.publicKey)).toBe(sharedSecret(b, a.publicKey));
  expect(sharedSecret(c, b.publicKey)).not.toBe(sharedSecret(a, b.publicKey));
  for (const bytes of [0, 32]) expect(sharedSecret(a, new Uint8Array(bytes))).toBeUndefined();
});
