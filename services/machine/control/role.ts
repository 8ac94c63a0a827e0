/** Makes this machine a control machine, and an ordinary host again. Each step can be repeated. */

import { createPublicKey, randomBytes, X509Certificate } from "node:crypto";
import { existsSync, readdirSync, rmSync } from "node:fs";
import { isDeepStrictEqual } from "node:util";

import { createAccount } from "@nats-io/jwt";

import { mustRun, runCommand } from "../../../shared/programs/command.ts";
import { GodwitError } from "../../../shared/error.ts";
import { newKey, sign } from "../../api/membership/authority.ts";
import { API_SOCKET } from "../../client/address.ts";
import { FILES, NATS_DIR, pairOf, readJson, readText, store } from "../files.ts";
import { startUnits, stopNats, systemctl } from "../units.ts";
import { apiConfig, natsConfig, OWN_API_KEYS } from "./config.ts";
import type { Change, ControlPlane, Member, Secrets } from "./plane.ts";
import { PORTS } from "../../../proto/contract/ports.ts";

/** The "control" key pair lets root on this machine use the other machines' APIs, and give them orders. */
export const CONTROL_PAIRS = ["nats", "api", "control"] as const;

interface Role {
  readonly own: Member;
  readonly plane: ControlPlane;
  /** False until nats-server has been started with this configuration. */
  readonly isApplied: boolean;
}

export const readRole = (): Role | undefined => readJson(FILES.control) as Role | undefined;
export const readChange = (): Change | undefined => readJson(FILES.change) as Change | undefined;

/** Call this before a change's first step. If the machine goes down after that, the unit ends the change at its next boot. */
export async function beginChange(change: Change): Promise<void> {
  await systemctl("enable", "godwit-control-plane");
  store(FILES.change, change);
}

/** Returns the role, with what an operator has added to this machine's api.json. */
export function needRole(): Role {
  const role = readRole();
  if (role === undefined)
    throw new GodwitError(
      "refused",
      "run this on a control machine of a cluster that 'godwit init' has made",
    );
  const settings = Object.entries(readJson(FILES.api) ?? role.plane.api);
  const api = Object.fromEntries(settings.filter(([key]) => !OWN_API_KEYS.includes(key)));
  return { ...role, plane: { ...role.plane, api } };
}

export const newSecrets = (): Secrets => ({
  password: randomBytes(24).toString("hex"),
  issuerSeed: Buffer.from(createAccount().getSeed()).toString(),
  routePassword: randomBytes(24).toString("hex"),
});

/** The serial follows the clock, so that it also rises when a control plane is restored from an old backup. */
export const nextSerial = (serial = 0): number => Math.max(serial + 1, Date.now());

/** Returns a control plane with empty stores, whose secrets no former control machine knows. */
export const newPlane = (
  machines: readonly Member[],
  { api, apiNames, serial }: Pick<ControlPlane, "api" | "apiNames"> & { readonly serial?: number },
): ControlPlane => ({
  serial: nextSerial(serial),
  generation: randomBytes(6).toString("hex"),
  machines,
  apiNames,
  // The log's secrets are encrypted with this key, so it is kept across generations.
  api: { sealKey: randomBytes(32).toString("hex"), ...api },
  secrets: newSecrets(),
});
const isGeneration = (name: string): boolean => /^[0-9a-f]{12}$/.test(name);

async function natsUser(): Promise<number> {
  const flags = ["--system", "--home-dir", "/nonexistent", "--shell", "/usr/sbin/nologin"];
  if ((await runCommand("id", ["nats"])).code !== 0) await mustRun("useradd", [...flags, "nats"]);
  return Number((await mustRun("id", ["-u", "nats"])).stdout);
}

export function signOwn(pair: (typeof CONTROL_PAIRS)[number], { own, plane }: Role): Promise<string> {
  const subject = {
    nats: { role: "host", name: "nats", serves: [own.address] },
    api: { role: "host", name: "api", serves: [own.address, ...plane.apiNames] },
    control: { role: "control", name: own.name },
  } as const;
  return sign(pairOf("ca"), createPublicKey(readText(pairOf(pair).keyFile)), subject[pair]);
}

/** Whoever had an earlier CA's key may have had these keys too, so they are replaced when the CA is. */
async function makePairs(role: Role, nats: number): Promise<void> {
  const authority = new X509Certificate(readText(pairOf("ca").certFile));
  for (const pair of CONTROL_PAIRS) {
    const { certFile, keyFile } = pairOf(pair);
    if (!existsSync(certFile) || !new X509Certificate(readText(certFile)).verify(authority.publicKey))
      store(keyFile, newKey(), pair === "nats" ? nats : 0);
    store(certFile, await signOwn(pair, role));
  }
}

/** Configures this machine for the plane, and starts its nats-server. The CA's key and certificate must be in place. */
export async function takeRole(own: Member, plane: ControlPlane): Promise<void> {
  const role = { own, plane, isApplied: true };
  if (isDeepStrictEqual(readRole(), role)) return;
  store(FILES.control, { ...role, isApplied: false });
  const nats = await natsUser();
  await makePairs(role, nats);
  store(FILES.apiPassword, plane.secrets.password);
  store(FILES.issuerSeed, plane.secrets.issuerSeed);
  store(FILES.nats, natsConfig(own, plane), nats);
  store(FILES.api, { ...plane.api, ...apiConfig(own, plane) });
  const others = plane.machines.filter(({ name }) => name !== own.name);
  store(
    FILES.apiAddresses,
    [`unix:${API_SOCKET}`, ...others.map(({ address }) => `${address}:${PORTS.api}`)].join(),
  );
  await stopNats();
  await startUnits(["nats-server"]);
  await systemctl("try-restart", "godwit-api");
  store(FILES.control, role);
}

export const startApi = (): Promise<void> => startUnits(["godwit-api"]);
/** Also disables the API, so that it stays stopped after a reboot. */
export const stopApi = (): Promise<void> => systemctl("disable", "--now", "godwit-api");

/** Does not delete the JetStream stores. */
export async function giveUpRole(): Promise<void> {
  if (readRole() === undefined && readChange() === undefined) return;
  await stopApi();
  await stopNats();
  const pairs = CONTROL_PAIRS.flatMap((pair) => Object.values(pairOf(pair)));
  const { api, apiAddresses, apiPassword, control, issuerSeed, nats } = FILES;
  for (const path of [
    ...pairs,
    pairOf("ca").keyFile,
    api,
    apiAddresses,
    apiPassword,
    issuerSeed,
    nats,
    control,
  ])
    rmSync(path, { force: true });
}

export async function removeStoresExcept(generation: string): Promise<void> {
  for (const name of existsSync(NATS_DIR) ? readdirSync(NATS_DIR) : [])
    if (isGeneration(name) && name !== generation)
      await mustRun("rm", ["-rf", "--one-file-system", `${NATS_DIR}/${name}`], { timeoutMs: 600_000 });
}
