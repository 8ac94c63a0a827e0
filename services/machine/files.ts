/** Names and writes the files in which `godwit init` and `godwit join` keep configuration and keys. */

import { existsSync, mkdirSync, readFileSync } from "node:fs";
import { dirname } from "node:path";

import { CONTROL_ADDRESSES_FILE } from "../client/address.ts";
import { replaceFileSync } from "../../shared/files/replace-file.ts";

const ETC = "/etc/godwit";
const TLS = `${ETC}/tls`;

/** The units in deploy/systemd name some of these too. */
export const FILES = {
  membership: `${ETC}/membership.json`,
  agent: `${ETC}/agent.json`,
  api: `${ETC}/api.json`,
  apiPassword: `${ETC}/api-nats-password`,
  nats: `${ETC}/nats.conf`,
  issuerSeed: `${ETC}/issuer.seed`,
  apiAddresses: CONTROL_ADDRESSES_FILE,
  control: `${ETC}/control.json`,
  lock: `${ETC}/lock`,
  // Each of these three files exists only while its operation runs, so that the operation can resume after a crash.
  change: `${ETC}/control-change.json`,
  restore: `${ETC}/restore.json`,
  newAuthority: `${ETC}/new-authority.json`,
} as const;

export const pairOf = (name: "ca" | "host" | "api" | "nats" | "control") => ({
  certFile: `${TLS}/${name}.crt`,
  keyFile: `${TLS}/${name}.key`,
});

export const STATE_DIR = "/var/lib/godwit/state";
export const DATA_DIR = "/var/lib/godwit/data";
export const NATS_DIR = "/var/lib/godwit-nats";
/** Holds copies of the control state while they are needed, and the packages of upgrades. */
export const WORK_DIR = "/var/lib/godwit-machine";

export const readText = (path: string): string => readFileSync(path, "utf8");
/** Returns undefined if there is no such file. */
export const readJson = (path: string): unknown =>
  existsSync(path) ? JSON.parse(readText(path)) : undefined;

/** Says which node this machine is, and where it asks for certificates. */
export interface Membership {
  readonly node: string;
  /** Addresses of the control machines. */
  readonly hosts: readonly string[];
  readonly port: number;
}

export const readMembership = (): Membership | undefined =>
  readJson(FILES.membership) as Membership | undefined;

export const isControlMachine = (): boolean => existsSync(FILES.control);

/** Replaces a file atomically, with fsync. Only its owner can read it, unless it is a certificate. */
export function store(path: string, content: string | object, owner = 0): void {
  mkdirSync(dirname(path), { recursive: true, mode: 0o755 });
  const text = typeof content === "string" ? content : `${JSON.stringify(content, undefined, 2)}\n`;
  replaceFileSync(path, text, "synced", { mode: path.endsWith(".crt") ? 0o644 : 0o600, uid: owner });
}

/** Writes a file unless it exists, so that an interrupted set-up can be repeated. */
export async function storeOnce(
  path: string,
  make: () => string | object | Promise<string>,
  owner = 0,
): Promise<void> {
  if (!existsSync(path)) store(path, await make(), owner);
}
