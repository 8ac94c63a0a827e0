/**
 * `put-out.ts NODE [FILE…]`: takes a node's host off the nats-server of this machine. The host's user gets a
 * password that nobody knows, in each FILE that has the user (/etc/godwit/nats-users.conf and
 * /etc/godwit/nats.conf). The server then reloads its configuration, which ends the host's connections. Run
 * this on each machine with a nats-server; it can be repeated.
 */

import { spawnSync } from "node:child_process";
import { randomBytes } from "node:crypto";
import { readFileSync, statSync } from "node:fs";
import { isName } from "../../proto/contract/ids.ts";
import { agentUser } from "../../proto/contract/subjects.ts";
import { replaceFileSync } from "../../shared/files/replace-file.ts";

const FILES = ["/etc/godwit/nats-users.conf", "/etc/godwit/nats.conf"];

const fail = (message: string): never => {
  process.stderr.write(`put-out.ts: ${message}\n`);
  process.exit(1);
};

/** Returns a random text in the form of a bcrypt hash, for which no password is known. */
const lockedPassword = (): string => `$2a$11$${randomBytes(40).toString("hex").slice(0, 53)}`;

/**
 * Returns the configuration with the user's password locked. Undefined means that it does not have that user.
 */
const locked = (configuration: string, user: string): string | undefined => {
  // Matches the form that deploy/nats/users.ts writes and that of older configurations.
  const entry = new RegExp(
    `("?\\buser"?\\s*:\\s*"?${user}"?\\s*,\\s*"?password"?\\s*:\\s*)("[^"]*"|[^\\s,}]+)`,
    "g",
  );
  const changed = configuration.replace(entry, (_, before: string) => `${before}"${lockedPassword()}"`);
  return changed === configuration ? undefined : changed;
};

/**
 * Replaces the file atomically and keeps its owner, because the server's own user must be able to read it.
 */
const replace = (path: string, content: string): void => {
  const { gid, mode, uid } = statSync(path);
  replaceFileSync(path, content, "synced", { mode: mode & 0o777, uid, gid });
};

const [node = "", ...given] = process.argv.slice(2);
if (!isName(node)) fail("give the name of a node, such as: put-out.ts n2");
const user = agentUser(node);
const files = given.length > 0 ? given : FILES.filter((path) => statSync(path, { throwIfNoEntry: false }));
const changed = files.filter((path) => {
  const content = locked(readFileSync(path, "utf8"), user);
  if (content !== undefined) replace(path, content);
  return content !== undefined;
});
// A server that "godwit init" has set up has no list of hosts. It asks the API about all of them again at a reload.
const asksApi = files.some((path) => readFileSync(path, "utf8").includes("auth_callout"));
if (changed.length === 0 && !asksApi)
  fail(
    `${files.join(" and ") || FILES.join(" and ")} ${files.length === 0 ? "do not exist" : `has no user ${user}`}`,
  );
const { error, status, stderr } = spawnSync("systemctl", ["reload", "nats-server"], { encoding: "utf8" });
if (status !== 0)
  fail(
    `${user} is locked in ${changed.join(" and ") || "the API"}, but nats-server did not reload its configuration (${(error?.message ?? stderr).trim()}): run "systemctl reload nats-server"`,
  );
process.stdout.write(`${user} can no longer connect to this machine's nats-server\n`);
