/**
 * The scripts that run in the proxy's container. No user's text is part of them. $SAVED is the configuration with which
 * Caddy starts, so it needs no scheduler for that. Caddy's own --resume is not used, because it rewrites its file in place.
 */

import type { X509Certificate } from "node:crypto";

import { ACME_ROOT_FILE, ADMIN_SOCKET } from "./caddy-config.ts";
import { certificatesIn, failuresIn } from "./certificates.ts";

/**
 * A configuration that does not start must not keep the leader from loading a better one. Caddy's heap is so small that
 * with Go's default it would be collected many times a second under load. With GOGC=300 it may grow twice as large.
 */
export const START = `export GOGC=300
rm -f /run/loaded ${ADMIN_SOCKET}
find /data -maxdepth 1 \\( -name 'config-*' -o -name 'new.*' \\) ! -path "$SAVED" -exec rm {} +
test -e "$SAVED" && caddy validate --config "$SAVED" && exec caddy run --config "$SAVED"
exec caddy run`;

/** Loads its input. /run/loaded has $DIGEST only while that configuration is both in force and saved. */
export const LOAD = `set -e; umask 077
trap 'rm -f /run/new.$$ /data/new.$$' EXIT
save() { cat >/data/new.$$; sync /data/new.$$; mv /data/new.$$ "$1"; }
cat >/run/new.$$
rm -f /run/loaded
test -z "$ACME_ROOT" || echo "$ACME_ROOT" | save ${ACME_ROOT_FILE}
caddy reload --config /run/new.$$
save "$SAVED" </run/new.$$
echo "$DIGEST" >/run/loaded`;

/** Prints sections, each after a line "==> NAME <==". Files that do not exist yet are no failure. */
export const LOOK = `test -S ${ADMIN_SOCKET} || { echo 'Caddy is starting' >&2; exit 1; }
tail -v -c 524288 /run/loaded /run/$STORE.log /data/$STORE/pki/authorities/local/root.crt /data/$STORE/certificates/*/*/*.crt 2>/dev/null
printf '\\n==> store <==\\n'
grep -os '"root":"/data/[^"]*' "$SAVED" | cut -d/ -f3`;

export interface Findings {
  /** The digest of the configuration in force. It is empty if that is not known. */
  readonly digest: string;
  /** The authority's store in the saved configuration. */
  readonly store: string;
  readonly root: string;
  readonly leaves: ReadonlyMap<string, X509Certificate>;
  readonly failures: ReadonlyMap<string, string>;
}

/** Reads the output of LOOK. */
export function findingsIn(output: string): Findings {
  const sections = output.split(/^==> /m).map((section) => section.split(" <==\n"));
  const textOf = (end: string): string => sections.find(([name]) => name?.endsWith(end))?.[1]?.trim() ?? "";
  const failures = failuresIn(textOf(".log"));
  const leaves = new Map<string, X509Certificate>();
  for (const [name = "", text = ""] of sections) {
    const host = /\/certificates\/.*\/(.*)\.crt$/.exec(name)?.[1];
    if (host === undefined) continue;
    try {
      leaves.set(host, certificatesIn(text)[0]);
    } catch {
      failures.set(host, `the proxy's file ${name} is damaged`);
    }
  }
  return {
    digest: textOf("/loaded"),
    store: textOf("store"),
    root: textOf("/local/root.crt"),
    leaves,
    failures,
  };
}
