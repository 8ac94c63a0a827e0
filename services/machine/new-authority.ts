/** Replaces the cluster's certificate authority (CA) on all machines, after its key was stolen. */

import { createPublicKey } from "node:crypto";
import { rmSync } from "node:fs";

import { GodwitError } from "../../shared/error.ts";
import { keyHashOf } from "../../proto/contract/join-token.ts";
import { newKey, selfSigned, sign } from "../api/membership/authority.ts";
import { remark } from "../local/say.ts";
import { awaitAgents, awaitControlPlane, listMembers } from "./cluster.ts";
import { type ControlPlane, has, type Member, namesOf } from "./control/plane.ts";
import { needRole, newSecrets, nextSerial } from "./control/role.ts";
import { FILES, pairOf, readJson, readText, store } from "./files.ts";
import { certificateOf, onEach, order, type OrderOptions } from "./remote/client.ts";
import { workFolder } from "./work.ts";

interface Replacement {
  readonly authority: string;
  readonly authorityKey: string;
  readonly plane: ControlPlane;
  /** The machines that still trust the former CA, and the client certificate that this one presents to them. */
  readonly left: readonly Member[];
  readonly former: NonNullable<OrderOptions["identity"]>;
}

async function begin(folder: string): Promise<Replacement> {
  const { plane } = needRole();
  const authorityKey = newKey();
  store(`${folder}/ca.key`, authorityKey);
  const { certFile, keyFile } = pairOf("control");
  const replacement = {
    authority: await selfSigned(`${folder}/ca.key`, "Godwit authority"),
    authorityKey,
    plane: { ...plane, serial: nextSerial(plane.serial), secrets: newSecrets() },
    left: await listMembers(),
    former: { cert: readText(certFile), key: readText(keyFile) },
  };
  store(FILES.newAuthority, replacement);
  return replacement;
}

/** The caller must hold the machine's lock. If it is run again, it continues with the machines not yet reached. */
export async function replaceAuthority(): Promise<void> {
  using folder = workFolder("authority");
  const replacement = (readJson(FILES.newAuthority) as Replacement | undefined) ?? (await begin(folder.path));
  const { authority, authorityKey, former, left } = replacement;
  const { own, plane: present } = needRole();
  const plane = present.serial > replacement.plane.serial ? present : replacement.plane;
  const files = { certFile: `${folder.path}/ca.crt`, keyFile: `${folder.path}/ca.key` };
  store(files.certFile, authority);
  store(files.keyFile, authorityKey);
  const key = newKey();
  const fresh = { key, cert: await sign(files, createPublicKey(key), { role: "control", name: own.name }) };

  async function tell(machine: Member): Promise<void> {
    const shown = await certificateOf(machine, { identity: former });
    if (keyHashOf(shown) !== machine.keyHash)
      throw new GodwitError("refused", `another machine answers at ${machine.address}`);
    const certificate = await sign(files, shown.publicKey, { role: "host", name: machine.name });
    const control = has(plane.machines, machine.name) ? { authorityKey, plane } : undefined;
    const body = { authority, certificate, control };
    // The machine may have the new CA already, if only its answer was lost.
    await order(machine, "trust", body, { identity: former }).catch(() =>
      order(machine, "trust", body, { identity: fresh }),
    );
  }
  // Hosts keep their connections until the nats-servers restart, and then connect with their new files.
  const failures = [
    ...(
      await onEach(
        left.filter(({ name }) => !has(plane.machines, name)),
        tell,
      )
    ).failures,
    ...(
      await onEach(
        left.filter(({ name }) => has(plane.machines, name)),
        tell,
      )
    ).failures,
  ];
  store(FILES.newAuthority, { ...replacement, left: failures.map(({ machine }) => machine) });
  for (const { error } of failures) remark(error.message);
  await awaitControlPlane();
  const members = await listMembers();
  const missing = failures.map(({ machine }) => machine).filter(({ name }) => has(members, name));
  if (missing.length > 0)
    throw new GodwitError(
      "unavailable",
      `${namesOf(missing)} still trust the stolen key: repeat this when they are back, or after 'godwit node rm'`,
    );
  rmSync(FILES.newAuthority);
  await awaitAgents();
}
