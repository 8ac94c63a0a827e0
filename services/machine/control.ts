/** Makes this machine the control machine of a new cluster. */

import { createPublicKey, randomBytes } from "node:crypto";
import { existsSync, readFileSync } from "node:fs";

import { createAccount, fromSeed } from "@nats-io/jwt";

import { mustRun, runCommand } from "../../agent/native/command.ts";
import { GodwitError } from "../../proto/contract/error.ts";
import { parseConfig } from "../api/config.ts";
import { newKey, selfSigned, sign } from "../api/membership/authority.ts";
import { apiConfig, natsConfig } from "./control-config.ts";
import { FILES, isControlMachine, pairOf, storeOnce } from "./files.ts";
import { CONTROL_UNITS, startUnits } from "./units.ts";

export interface ControlSettings {
  readonly name: string;
  readonly address: string;
  /** Further names and addresses at which operators reach the API. */
  readonly apiNames: readonly string[];
  /** Further settings for api.json. */
  readonly api: object;
}

async function natsUser(): Promise<number> {
  if ((await runCommand("id", ["nats"])).code !== 0)
    await mustRun("useradd", [
      "--system",
      "--home-dir",
      "/nonexistent",
      "--shell",
      "/usr/sbin/nologin",
      "nats",
    ]);
  return Number((await mustRun("id", ["-u", "nats"])).stdout);
}

export const signServer = (name: "api" | "nats", serves: readonly string[]): Promise<string> =>
  sign(pairOf("ca"), createPublicKey(readFileSync(pairOf(name).keyFile)), { role: "host", name, serves });

/** Refuses a machine that is in a cluster which it has not made itself. */
export function checkUnused(): void {
  const found = isControlMachine() ? undefined : [FILES.agent, FILES.api, FILES.nats].find(existsSync);
  if (found !== undefined)
    throw new GodwitError("refused", `this machine is part of a cluster already: ${found} exists`);
}

/** It can be repeated after an interruption at any point, and then keeps what is there. */
export async function startControl(settings: ControlSettings): Promise<void> {
  const api = { ...apiConfig(settings), ...settings.api };
  parseConfig(JSON.stringify(api));
  const nats = await natsUser();
  const authority = pairOf("ca");
  await storeOnce(authority.keyFile, newKey);
  await storeOnce(authority.certFile, () => selfSigned(authority.keyFile, "Godwit authority"));
  await storeOnce(pairOf("nats").keyFile, newKey, nats);
  await storeOnce(pairOf("nats").certFile, () => signServer("nats", [settings.address]));
  await storeOnce(pairOf("api").keyFile, newKey);
  await storeOnce(pairOf("api").certFile, () => signServer("api", [settings.address, ...settings.apiNames]));
  await storeOnce(FILES.apiPassword, () => randomBytes(24).toString("hex"));
  await storeOnce(FILES.issuerSeed, () => Buffer.from(createAccount().getSeed()).toString());
  const issuer = fromSeed(readFileSync(FILES.issuerSeed)).getPublicKey();
  await storeOnce(
    FILES.nats,
    () => natsConfig(settings, readFileSync(FILES.apiPassword, "utf8"), issuer),
    nats,
  );
  await storeOnce(FILES.api, () => api);
  await startUnits(CONTROL_UNITS);
}
