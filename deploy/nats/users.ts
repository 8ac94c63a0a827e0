/**
 * `users.ts [--keep FILE] [NODE…]`: writes the users of a nats-server and their rights to standard output,
 * for /etc/godwit/nats-users.conf. Users in FILE, an earlier configuration, keep their passwords.
 */

import { readFileSync } from "node:fs";
import { parseArgs } from "node:util";
import { isName } from "../../proto/contract/ids.ts";
import { rightsOf, SCHEDULER_USER } from "../../proto/contract/nats-rights.ts";
import { agentUser } from "../../proto/contract/subjects.ts";

const PASSWORD = "$2a$11$REPLACE.WITH.THE.OUTPUT.OF.nats.server.passwd";
/** Matches a user as deploy/nats/cluster.conf and this program write it. */
const USER = /"?\buser"?\s*:\s*"?([\w-]+)"?\s*,\s*"?password"?\s*:\s*"([^"]+)"/g;

const { positionals: nodes, values } = parseArgs({
  allowPositionals: true,
  options: { keep: { type: "string" } },
});
const fail = (message: string): never => {
  process.stderr.write(`users.ts: ${message}\n`);
  process.exit(2);
};
const wrong = nodes.find((node) => !isName(node));
if (wrong !== undefined) fail(`${JSON.stringify(wrong)} is not a valid node name`);
const passwords = new Map<string, string>(
  [SCHEDULER_USER, ...nodes.map(agentUser)].map((user) => [user, PASSWORD]),
);
if (values.keep !== undefined) {
  const kept = Array.from(
    readFileSync(values.keep, "utf8").matchAll(USER),
    ([, user = "", password = ""]) => ({
      user,
      password,
    }),
  ).filter(({ user }) => rightsOf(user) !== undefined);
  // If standard output is redirected to the same file, the shell has already emptied it.
  if (kept.length === 0)
    fail(`${values.keep} contains no Godwit users; do not redirect the output to that file`);
  for (const { password, user } of kept) passwords.set(user, password);
}
const users = Array.from(passwords, ([user, password]) => ({ user, password, permissions: rightsOf(user) }));
process.stdout.write(
  `# Written by deploy/nats/users.ts. Passwords as bcrypt, made with: nats server passwd\nauthorization ${JSON.stringify({ users }, null, 2)}\n`,
);
