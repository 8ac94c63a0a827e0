/** Names and writes the files in which `godwit init` and `godwit join` keep configuration and keys. */

import {
  chownSync,
  closeSync,
  existsSync,
  fsyncSync,
  mkdirSync,
  openSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { dirname } from "node:path";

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
} as const;

export const pairOf = (name: "ca" | "host" | "api" | "nats") => ({
  certFile: `${TLS}/${name}.crt`,
  keyFile: `${TLS}/${name}.key`,
});

export const STATE_DIR = "/var/lib/godwit/state";
export const DATA_DIR = "/var/lib/godwit/data";

/** Says which node this machine is, and where it asks for certificates. */
export interface Membership {
  readonly node: string;
  readonly host: string;
  readonly port: number;
}

export const readMembership = (): Membership | undefined =>
  existsSync(FILES.membership)
    ? (JSON.parse(readFileSync(FILES.membership, "utf8")) as Membership)
    : undefined;

export const isControlMachine = (): boolean => existsSync(pairOf("ca").keyFile);

/** Replaces a file in one step, and waits for the disk. Only its owner can read it, unless it is a certificate. */
export function store(path: string, content: string | object, owner = 0): void {
  mkdirSync(dirname(path), { recursive: true, mode: 0o755 });
  const fresh = `${path}.new`;
  rmSync(fresh, { force: true });
  const text = typeof content === "string" ? content : `${JSON.stringify(content, undefined, 2)}\n`;
  writeFileSync(fresh, text, { flag: "wx", flush: true, mode: path.endsWith(".crt") ? 0o644 : 0o600 });
  chownSync(fresh, owner, -1);
  renameSync(fresh, path);
  const folder = openSync(dirname(path), "r");
  try {
    fsyncSync(folder);
  } finally {
    closeSync(folder);
  }
}

/** Keeps a file that is there, so that a set-up that was interrupted can be repeated. */
export async function storeOnce(
  path: string,
  make: () => string | object | Promise<string>,
  owner = 0,
): Promise<void> {
  if (!existsSync(path)) store(path, await make(), owner);
}
