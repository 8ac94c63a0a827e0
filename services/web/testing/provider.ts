/** A small OpenID Connect provider on loopback, at which `claims` is always logged in. */

import { createHash, randomUUID } from "node:crypto";
import { once } from "node:events";
import { createServer, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";

import { exportJWK, generateKeyPair, type JWTPayload, SignJWT } from "jose";

import type { OidcConfig } from "../../client/oidc.ts";

const CLIENT = "godwit";

export class TestProvider implements Disposable {
  claims: JWTPayload = { email: "ada@example.org", groups: ["ops"] };
  readonly #keys = generateKeyPair("RS256");
  /** The PKCE challenge of each code that was given out. */
  readonly #codes = new Map<string, string | null>();
  readonly #server: Server = createServer((request, response) => {
    void text(request).then(async (body) => {
      const answer = await this.#answer(new URL(request.url ?? "", this.issuer), new URLSearchParams(body));
      if (answer instanceof URL) response.writeHead(302, { location: answer.href }).end();
      else
        response
          .writeHead("error" in answer ? 400 : 200, { "content-type": "application/json" })
          .end(JSON.stringify(answer));
    });
  });

  static async start(): Promise<TestProvider> {
    const provider = new TestProvider();
    await once(provider.#server.listen(0, "127.0.0.1"), "listening");
    return provider;
  }

  get issuer(): string {
    return `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  get config(): OidcConfig {
    return {
      issuer: this.issuer,
      clientId: CLIENT,
      scope: "openid email",
      nameClaim: "email",
      groupsClaim: "groups",
    };
  }

  async token(claims: JWTPayload = this.claims): Promise<string> {
    const iat = Math.floor(Date.now() / 1_000);
    return await new SignJWT({ iss: this.issuer, aud: CLIENT, sub: "1", iat, exp: iat + 600, ...claims })
      .setProtectedHeader({ alg: "RS256" })
      .sign((await this.#keys).privateKey);
  }

  async #answer({ pathname, searchParams: query }: URL, form: URLSearchParams): Promise<object> {
    const { issuer } = this;
    const code = randomUUID();
    switch (pathname) {
      case "/.well-known/openid-configuration":
        return {
          issuer,
          jwks_uri: `${issuer}/keys`,
          authorization_endpoint: `${issuer}/authorize`,
          device_authorization_endpoint: `${issuer}/device`,
          token_endpoint: `${issuer}/token`,
        };
      case "/keys":
        return { keys: [await exportJWK((await this.#keys).publicKey)] };
      case "/authorize":
        this.#codes.set(code, query.get("code_challenge") ?? "");
        return new URL(`${query.get("redirect_uri")}?code=${code}&state=${query.get("state")}`);
      case "/device":
        this.#codes.set(code, null);
        return {
          device_code: code,
          user_code: "WXYZ",
          verification_uri: `${issuer}/confirm`,
          expires_in: 60,
          interval: 1,
        };
      default: {
        const [given, verifier] = [
          form.get("code") ?? form.get("device_code") ?? "",
          form.get("code_verifier"),
        ];
        const challenge = verifier && createHash("sha256").update(verifier).digest("base64url");
        if (this.#codes.get(given) !== challenge || !this.#codes.delete(given))
          return { error: "invalid_grant" };
        return { token_type: "Bearer", access_token: "unused", id_token: await this.token() };
      }
    }
  }

  [Symbol.dispose](): void {
    this.#server.close().closeAllConnections();
  }
}
