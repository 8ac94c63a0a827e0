/** Parses the API's configuration file. Pure: turns text into settings, or throws an error that names the field. */

import { messageOf } from "../../shared/error.ts";
import { isIpv4 } from "../../shared/net/ipv4.ts";
import { MAX_PORT } from "../../proto/contract/limits.ts";
import type { OidcConfig } from "../client/oidc.ts";
import { DEFAULT_RETENTION, type Retention } from "./audit/retention.ts";
import {
  checkAbsolute,
  Fields,
  type ListenAddress,
  parseAddress,
  refuseUnknown,
  wrong,
} from "./config-fields.ts";
import {
  type HookConfig,
  parseHooks,
  parseOidc,
  parsePower,
  parseUrl,
  type PowerConfig,
} from "./config-outside.ts";

export type { ListenAddress } from "./config-fields.ts";

export interface TlsFiles {
  readonly certFile: string;
  readonly keyFile: string;
  /** The authority that must have signed the other side's certificate. */
  readonly caFile: string;
}
export interface BackupConfig {
  /** A repository as restic names it: a folder, "sftp:…", "s3:…" and others. */
  readonly repository: string;
  readonly passwordFile: string;
  /** The repository refuses to delete, so no backup expires. */
  readonly appendOnly?: true;
}
/** With these settings, an API lets hosts join. */
export interface JoinConfig {
  readonly host: string;
  readonly port: number;
  readonly authority: { readonly certFile: string; readonly keyFile: string };
  /** The key with which the API signs its answers to nats-server. */
  readonly issuerSeedFile: string;
  /** Addresses of all control machines, which are those of the nats-servers. */
  readonly hosts: readonly string[];
}

const LOG_LEVELS = ["trace", "debug", "info", "warn", "error", "fatal", "silent"] as const;
type LogLevel = (typeof LOG_LEVELS)[number];

/** The parsed api.json. API_KEYS says what its settings mean. */
export interface ApiConfig {
  readonly schedulerId: string;
  readonly natsUrl: string;
  readonly nats?: { readonly user: string; readonly passwordFile: string };
  readonly natsTls?: TlsFiles;
  readonly listen: readonly ListenAddress[];
  readonly advertise: readonly string[];
  readonly tls?: TlsFiles;
  readonly dataDir: string;
  readonly leaseMs?: number;
  readonly leaderLeaseMs?: number;
  readonly replicas: number;
  readonly snapshotEvery: number;
  readonly maxImageBytes: number;
  readonly audit?: Retention;
  readonly backup?: BackupConfig;
  readonly join?: JoinConfig;
  readonly webListen?: ListenAddress;
  readonly webTls?: Omit<TlsFiles, "caFile">;
  readonly metricsListen?: ListenAddress;
  readonly sealKey?: string;
  readonly oidc?: OidcConfig;
  readonly hooks?: readonly HookConfig[];
  readonly power?: PowerConfig;
  readonly tracesUrl?: string;
  readonly logLevel: LogLevel;
}

/** The keys of api.json with their meanings, from which docs/reference/configuration.md is generated. */
export const API_KEYS = {
  schedulerId: "The name of this scheduler. Required.",
  natsUrl: "URL of one NATS server, or of several, separated by commas. Required.",
  natsUser: "The user with which the API logs in to NATS.",
  natsPasswordFile: "File with that user's password. Required with `natsUser`.",
  natsTls: "`certFile`, `keyFile` and `caFile`, for a NATS server that requires TLS and client certificates.",
  listen: "List of the API's addresses: `unix:/PATH`, or `HOST:PORT` (loopback or with `tls`). Required.",
  advertise: "List of addresses to which standby schedulers refer clients. Default: those of `listen`.",
  tls: "The API's `certFile` and `keyFile`, and the `caFile` that has signed its clients' certificates.",
  dataDir: "Folder for the files that an import needs while it runs. Required.",
  leaseMs:
    "A node that does not report for this long is lost. Default: the cluster's setting (`godwit failover --lease`).",
  leaderLeaseMs: "A leader that is silent for this long is replaced. At most `leaseMs`. Default: 3000.",
  replicas: "How many NATS servers store the log and the images: 1 (the default), 3 or 5.",
  snapshotEvery: "Number of log entries between two snapshots of the scheduler's state. Default: 1000.",
  maxImageBytes: "Largest size of an image, uncompressed, and of an archive as it is sent. Default: 32 GiB.",
  auditKeepDays: "Audit records are dropped after this many days. Default: 365.",
  auditShareBytes: "A name's oldest audit records are dropped when it has more than this. Default: 128 MiB.",
  auditMaxBytes: "Largest size of all audit records. The names with the most give way first. Default: 1 GiB.",
  backupRepository: "Where backups go, as restic names it: a folder, `sftp:…`, `s3:…` and others.",
  backupPasswordFile: "File with the repository's password. Required with `backupRepository`.",
  backupAppendOnly: "True if the repository refuses to delete, so that no backup expires. Default: false.",
  joinListen: "The IPv4 address and port at which new hosts join. Needs `tls` and the next two keys.",
  authorityKeyFile: "File with the key of `tls.caFile`, with which the API signs the certificates of hosts.",
  natsIssuerSeedFile: "File with the key with which the API signs its answers to logins at nats-server.",
  webListen: "The address of the web UI. Default: none.",
  webCertFile: "A certificate for the web UI that browsers trust. Default: that of `tls`.",
  webKeyFile: "The key of that certificate. Required with `webCertFile`.",
  metricsListen: "The address at which Prometheus finds this scheduler's metrics. Default: none.",
  sealKey: "The key that encrypts secrets in the log, as 64 hexadecimal digits. All APIs need the same.",
  oidc: "OpenID Connect logins: `issuer`, `clientId`, `clientSecret`, `scope`, `nameClaim`, `groupsClaim`, `allowUnverifiedEmail`, `userInfo`, `cliClientId`, `cliClientSecret`, `webParameters`.",
  hooks: "List of receivers of events, each with `name`, `events`, and `command` or `url` and `secret`.",
  power:
    "The commands `off` and `on` that switch a host, and their times: `commandSeconds`, `offSeconds`, `onSeconds`.",
  tracesUrl: "The URL at which an OpenTelemetry collector takes traces over HTTP. Default: none.",
  logLevel: "trace, debug, info (the default), warn, error, fatal or silent.",
};

/** @throws GodwitError `invalid`, naming the first field that is wrong */
export function parseConfig(text: string): ApiConfig {
  let json: unknown;
  try {
    json = JSON.parse(text);
  } catch (error) {
    throw wrong(`not valid JSON: ${messageOf(error)}`);
  }
  if (typeof json !== "object" || json === null || Array.isArray(json))
    throw wrong("must be one JSON object");
  const fields = new Map(Object.entries(json));
  refuseUnknown(json, Object.keys(API_KEYS));
  const read = new Fields(fields);
  const natsUser = read.optionalText("natsUser");
  const passwordFile = read.optionalText("natsPasswordFile");
  if ((natsUser === undefined) !== (passwordFile === undefined))
    throw wrong("set both natsUser and natsPasswordFile, or neither");
  const backup = parseBackup(read);
  const natsTls = parseTls("natsTls", fields.get("natsTls"));
  const tls = parseTls("tls", fields.get("tls"));
  const join = parseJoin(read, tls);
  const webFile = (name: string): string => checkAbsolute(name, read.text(name));
  const hasWebTls = fields.has("webCertFile") || fields.has("webKeyFile");
  const webTls = hasWebTls ? { certFile: webFile("webCertFile"), keyFile: webFile("webKeyFile") } : undefined;
  const replicas = read.integer("replicas", 1, 1, 5);
  if (replicas % 2 === 0) throw wrong(`replicas must be 1, 3 or 5, not ${replicas}`);
  const level = read.optionalText("logLevel") ?? "info";
  const logLevel = LOG_LEVELS.find((known) => known === level);
  if (logLevel === undefined)
    throw wrong(`logLevel must be one of ${LOG_LEVELS.join(", ")}, not ${JSON.stringify(level)}`);
  const listen = parseListen(fields.get("listen"), tls !== undefined);
  const leaseMs = read.integer("leaseMs", 15_000, 1_000, 3_600_000);
  return {
    schedulerId: read.text("schedulerId"),
    natsUrl: checkUrl(read.text("natsUrl")),
    ...(natsUser === undefined || passwordFile === undefined
      ? {}
      : { nats: { user: natsUser, passwordFile } }),
    ...(natsTls === undefined ? {} : { natsTls }),
    listen,
    advertise: parseAdvertised(fields.get("advertise")) ?? reachable(listen),
    ...(tls === undefined ? {} : { tls }),
    dataDir: checkAbsolute("dataDir", read.text("dataDir")),
    ...(fields.has("leaseMs") && { leaseMs }),
    ...(fields.has("leaderLeaseMs")
      ? { leaderLeaseMs: read.integer("leaderLeaseMs", 3_000, 500, leaseMs) }
      : {}),
    replicas,
    snapshotEvery: read.integer("snapshotEvery", 1_000, 1, 1_000_000),
    maxImageBytes: read.integer("maxImageBytes", 32 * 2 ** 30, 2 ** 20, 2 ** 50),
    ...([...fields.keys()].some((key) => key.startsWith("audit")) ? { audit: parseRetention(read) } : {}),
    ...(backup === undefined ? {} : { backup }),
    ...(join === undefined ? {} : { join }),
    ...(webTls === undefined ? {} : { webTls }),
    ...read.parsed("webListen", (one) => parseAddress("webListen", one, (webTls ?? tls) !== undefined)),
    // Prometheus is customarily scraped without TLS, and the figures give no power over the cluster.
    ...read.parsed("metricsListen", (one) => parseAddress("metricsListen", one, true)),
    ...read.parsed("sealKey", parseSealKey),
    ...read.parsed("tracesUrl", (one) => parseUrl("tracesUrl", one)),
    ...(fields.has("oidc") ? { oidc: parseOidc(fields.get("oidc")) } : {}),
    ...(fields.has("hooks") ? { hooks: parseHooks(fields.get("hooks")) } : {}),
    ...(fields.has("power") ? { power: parsePower(fields.get("power")) } : {}),
    logLevel,
  };
}

function checkUrl(text: string): string {
  for (const part of text.split(",")) {
    if (!/^((nats|tls):\/\/)?(\[[0-9a-fA-F:]+\]|[A-Za-z0-9._-]+)(:[0-9]{1,5})?$/.test(part)) {
      throw wrong(
        `natsUrl: ${JSON.stringify(part)} is not of the form nats://HOST:PORT (set users and passwords with natsUser and natsPasswordFile)`,
      );
    }
  }
  return text;
}

const parseRetention = (read: Fields): Retention => ({
  keepDays: read.integer("auditKeepDays", DEFAULT_RETENTION.keepDays, 1, 36_500),
  shareBytes: read.integer("auditShareBytes", DEFAULT_RETENTION.shareBytes, 2 ** 20, 2 ** 34),
  maxBytes: read.integer("auditMaxBytes", DEFAULT_RETENTION.maxBytes, 2 ** 20, 2 ** 34),
});

function parseBackup(read: Fields): BackupConfig | undefined {
  const [repository, passwordFile] = ["backupRepository", "backupPasswordFile"].map((name) =>
    read.optionalText(name),
  );
  if (repository === undefined && passwordFile === undefined) return undefined;
  if (repository === undefined || passwordFile === undefined)
    throw wrong("set both backupRepository and backupPasswordFile, or neither");
  if (!/^[a-z0-9]+:/.test(repository)) checkAbsolute("backupRepository", repository);
  return {
    repository,
    passwordFile: checkAbsolute("backupPasswordFile", passwordFile),
    ...(read.flag("backupAppendOnly") && { appendOnly: true }),
  };
}

function parseJoin(read: Fields, tls: TlsFiles | undefined): JoinConfig | undefined {
  const text = read.optionalText("joinListen");
  if (text === undefined) return undefined;
  const [, host = "", port] = /^(.*):(\d{1,5})$/.exec(text) ?? [];
  if (!isIpv4(host) || host === "0.0.0.0" || Number(port) > MAX_PORT)
    throw wrong("joinListen must be the IPv4 address at which hosts reach this machine, and a port");
  if (tls === undefined) throw wrong("joinListen needs tls");
  const path = (name: string): string => checkAbsolute(name, read.text(name));
  return {
    host,
    port: Number(port),
    authority: { certFile: tls.caFile, keyFile: path("authorityKeyFile") },
    issuerSeedFile: path("natsIssuerSeedFile"),
    hosts: read
      .text("natsUrl")
      .split(",")
      .map((url) => url.replace(/^\w+:\/\/|:\d+$/g, "")),
  };
}

function parseTls(setting: string, value: unknown): TlsFiles | undefined {
  if (value === undefined) return undefined;
  if (typeof value !== "object" || value === null || Array.isArray(value))
    throw wrong(`${setting} must be an object with certFile, keyFile and caFile`);
  const fields = new Map(Object.entries(value));
  const path = (name: string): string => {
    const text: unknown = fields.get(name);
    if (typeof text !== "string")
      throw wrong(`${setting}.${name} is missing; certFile, keyFile and caFile are all needed`);
    return checkAbsolute(`${setting}.${name}`, text);
  };
  return { certFile: path("certFile"), keyFile: path("keyFile"), caFile: path("caFile") };
}

/** Reads a list of addresses, written as the CLI takes them. */
function parseAdvertised(value: unknown): string[] | undefined {
  if (value === undefined) return undefined;
  if (!Array.isArray(value))
    throw wrong('advertise must be a list of addresses such as ["api-1.example:7443"]');
  return value.map((entry: unknown) => {
    if (
      typeof entry !== "string" ||
      !/^(unix:\/[^,]+|(\[[0-9a-fA-F:]+\]|[A-Za-z0-9._-]+):[0-9]{1,5})$/.test(entry)
    )
      throw wrong(`advertise: ${JSON.stringify(entry)} is neither unix:/PATH nor HOST:PORT`);
    return entry;
  });
}

/**
 * Derives the advertised addresses from the listening ones. An address that stands for all of this machine's,
 * such as 0.0.0.0, is left out: it says nothing to others.
 */
function reachable(listen: readonly ListenAddress[]): string[] {
  return listen.flatMap((address) => {
    if (address.kind === "unix") return `unix:${address.path}`;
    if (["0.0.0.0", "::"].includes(address.host)) return [];
    return `${address.host.includes(":") ? `[${address.host}]` : address.host}:${address.port}`;
  });
}

function parseListen(value: unknown, tls: boolean): ListenAddress[] {
  if (!Array.isArray(value) || value.length === 0)
    throw wrong('listen must be a list of addresses such as ["unix:/run/godwit/api.sock"]');
  return value.map((entry: unknown) => {
    if (typeof entry !== "string") throw wrong("listen must be a list of strings");
    return parseAddress("listen", entry, tls);
  });
}

function parseSealKey(text: string): string {
  if (/^[0-9a-f]{64}$/i.test(text)) return text;
  throw wrong("sealKey must be 64 hexadecimal digits, as from 'openssl rand -hex 32'");
}
