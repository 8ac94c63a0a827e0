/** Says which grants follow from the way in which a caller has identified itself. */

import { createHash, randomBytes } from "node:crypto";

import { GodwitError } from "../../../shared/error.ts";
import { ANY_CERTIFICATE, EVERYTHING } from "../../../proto/contract/rights.ts";
import type { Grant } from "../../../proto/gen/godwit/v1/access.ts";
import type { Scheduler } from "../../../scheduler/mod.ts";

export type Credential =
  /** The API's own socket, and control machines. They could rewrite the log anyway, so no binding limits them. */
  | { readonly kind: "root"; readonly name: string }
  | {
      readonly kind: "cert";
      readonly name: string;
      /** It was made before 0.5, when a certificate was an admin's unless a binding said otherwise. */
      readonly isAdminByDefault: boolean;
    }
  | { readonly kind: "token"; readonly name: string; readonly secretHash: string }
  | {
      readonly kind: "user";
      readonly name: string;
      /** Undefined means that the provider has left the groups out, because there are too many. */
      readonly groups: readonly string[] | undefined;
      readonly expiresAtMs: number;
    };

export interface Standing {
  readonly grants: readonly Grant[];
  /** 0 means never. */
  readonly expiresAtMs: number;
}

export const subjectOf = ({ kind, name }: Credential): string => (kind === "root" ? name : `${kind}:${name}`);

const hashOf = (token: string): string => createHash("sha256").update(token).digest("hex");

/** The prefix lets scanners of source code recognise a token. */
export function newToken(name: string): { token: string; secretHash: string } {
  const token = `godwit_${name}_${randomBytes(32).toString("hex")}`;
  return { token, secretHash: hashOf(token) };
}

/** Returns undefined for a text that does not have the form of Godwit's own tokens. */
export function credentialOfToken(token: string): Credential | undefined {
  const [, name] = /^godwit_([a-z0-9-]{1,63})_[0-9a-f]{64}$/.exec(token) ?? [];
  return name === undefined ? undefined : { kind: "token", name, secretHash: hashOf(token) };
}

/** @throws GodwitError `unauthenticated` if the credential is not valid, or no longer */
export function standingOf(
  access: Pick<Scheduler["access"], "bindingOf">,
  credential: Credential,
  nowMs: number,
): Standing {
  const own = access.bindingOf(subjectOf(credential));
  switch (credential.kind) {
    case "root":
      return { grants: EVERYTHING, expiresAtMs: 0 };
    case "cert": {
      const given = (own ?? access.bindingOf(ANY_CERTIFICATE))?.grants;
      return { grants: given ?? (credential.isAdminByDefault ? EVERYTHING : []), expiresAtMs: 0 };
    }
    case "token":
      if (own?.secretHash !== credential.secretHash)
        throw new GodwitError("unauthenticated", "the token is not known, or was revoked");
      if (own.expiresAtMs !== 0 && own.expiresAtMs <= nowMs)
        throw new GodwitError("unauthenticated", `the token ${credential.name} has expired`);
      return own;
    case "user": {
      const { expiresAtMs, groups } = credential;
      if (expiresAtMs <= nowMs)
        throw new GodwitError("unauthenticated", "the login has expired; log in again");
      // A person's own binding replaces those of the groups, so that one person can be locked out.
      if (own !== undefined) return { grants: own.grants, expiresAtMs };
      if (groups === undefined)
        throw new GodwitError(
          "denied",
          `${subjectOf(credential)} is in too many groups, so the provider sends none; an admin can make it send only those of this application, or give this name roles of its own`,
        );
      const grants = groups.flatMap((group) => access.bindingOf(`group:${group}`)?.grants ?? []);
      return { grants, expiresAtMs };
    }
  }
}
