import { mkdtempDisposableSync } from "node:fs";
import { tmpdir } from "node:os";

import { expect, test } from "vitest";

import type { OidcConfig } from "../../client/oidc.ts";
import { startCompanyProvider } from "../../web/testing/company-provider.ts";
import { ProviderKeys } from "./provider-keys.ts";

test("an API that starts while the provider is away has the keys of its last run, and only for that provider", async () => {
  using folder = mkdtempDisposableSync(`${tmpdir()}/godwit-keys-`);
  using provider = await startCompanyProvider({ claims: {}, scopes: { openid: ["sub"] } });
  async function keyAfterStart(issuer: string): Promise<unknown> {
    const keys = new ProviderKeys({ issuer, clientId: "godwit" } as OidcConfig);
    using _ = await keys.keepIn(`${folder.path}/keys.json`, () => undefined);
    return await (await keys.get()).find({ alg: "RS256" }, { payload: "", signature: "" });
  }
  await keyAfterStart(provider.issuer);
  provider.isDown = true;
  expect(await keyAfterStart(provider.issuer)).toMatchObject({ type: "public" });
  await expect(keyAfterStart(`${provider.issuer}/other`)).rejects.toThrow("503");
});
