/** Flags of the verbs for tokens, roles and the audit trail. */

import { type Command, Option } from "commander";

import { GodwitError } from "../../shared/error.ts";
import { parseGrant } from "../../proto/contract/rights.ts";
import type { Grant } from "../../proto/gen/godwit/v1/access.ts";
import { parseCount, parseDurationMs, parseSinceMs } from "../../shared/text/quantity.ts";
import { apiOption, lazily, verb } from "./shared-flags.ts";

const DAY_SECONDS = 86_400;

const verbs = () => import("./verb/access.ts");

export const roleOption = (): Option =>
  new Option(
    "--role <role[:project]>",
    "admin, operator, viewer, or one right: run, move, logs, exec, files, checkpoint, secrets, hosts; can be repeated",
  )
    .argParser((text, before: Grant[] | undefined) => [...(before ?? []), parseGrant(text)])
    .makeOptionMandatory();

function parseValidSeconds(text: string): number {
  if (text === "never") return 0;
  const seconds = Math.ceil(parseDurationMs(text) / 1_000);
  if (seconds > 0 && seconds < 2 ** 32) return seconds;
  throw new GodwitError("invalid", "--expires takes a duration such as 12h or 90d, or never");
}

export function addAccessVerbs(program: Command): void {
  verb(program, "whoami", "show your name and your roles").action(lazily(async () => (await verbs()).whoAmI));

  const token = program
    .command("token")
    .description("manage tokens of people and programs: create, ls, revoke");
  verb(token, "create", "make a token and print it; it is never shown again")
    .argument("<name>")
    .addOption(roleOption())
    .option(
      "--expires <duration>",
      "such as 12h, or never (default 90d)",
      parseValidSeconds,
      90 * DAY_SECONDS,
    )
    .action(lazily<[string]>(async () => (await verbs()).createToken));
  verb(token, "ls", "list tokens").action(async (_: unknown, self: Command) => {
    await (await verbs()).listAccess("token:", self.optsWithGlobals());
  });
  token
    .command("revoke")
    .description("revoke a token, and end what is being done with it")
    .argument("<name>")
    .addOption(apiOption())
    .action(async (name: string, _: unknown, self: Command) => {
      await (await verbs()).revoke(`token:${name.replace(/^token:/, "")}`, self.optsWithGlobals());
    });

  const access = program
    .command("access")
    .description("manage the roles of certificates, users and groups: set, ls, revoke, rm, invite");
  const SUBJECT = [
    "<subject>",
    "cert:NAME, cert:* for all other certificates, user:NAME, group:NAME or token:NAME",
  ] as const;
  verb(access, "set", "replace the roles of a name")
    .argument(...SUBJECT)
    .addOption(roleOption())
    .action(lazily<[string]>(async () => (await verbs()).setAccess));
  verb(access, "ls", "list all names and their roles").action(async (_: unknown, self: Command) => {
    await (await verbs()).listAccess("", self.optsWithGlobals());
  });
  access
    .command("revoke")
    .description("take all rights from a name, at once")
    .argument(...SUBJECT)
    .option("--force", "lock the name out even if it is unknown or looks misspelt")
    .addOption(apiOption())
    .action(lazily<[string]>(async () => (await verbs()).revoke));
  access
    .command("rm")
    .description("forget a name; one that could then inherit roles stays, with none")
    .argument(...SUBJECT)
    .option("--inherit", "give a certificate the roles of cert:*, and a user those of the groups")
    .addOption(apiOption())
    .action(lazily<[string]>(async () => (await verbs()).removeAccess));
  access
    .command("invite")
    .description("print the command with which people log in to this cluster; it contains no secret")
    .addOption(apiOption())
    .action(lazily(async () => (await import("./verb/login.ts")).invite));

  program
    .command("audit")
    .description("show who did what, from where, and with what result")
    .option("-f, --follow", "keep printing new records", false)
    .option(
      "--since <time>",
      "only since this time, or since this long ago",
      (text) => parseSinceMs(text, Date.now()),
      0,
    )
    .option(
      "--after <number>",
      "only records after this one",
      (text) => parseCount(text, "number of a record"),
      0,
    )
    .option("--who <name>", "only calls of this name, such as token:ci")
    .option("--call <call>", "only this call, such as setAccess")
    .option("--result <result>", "only calls with this result, such as ok or denied")
    .option("--about <text>", "only calls whose settings contain this text")
    .option(
      "--verify <file>",
      "check the chain of a file that -o json has written, and compare it with the cluster's",
    )
    .addOption(
      new Option("-o, --output <format>", "table (default), json (a record a line), csv or syslog")
        .choices(["table", "json", "csv", "syslog"])
        .default("table"),
    )
    .addOption(apiOption())
    .action(async (_: unknown, self: Command) => {
      const { audit, verify } = await import("./verb/audit.ts");
      const file = self.opts<{ verify?: string }>().verify;
      await (file === undefined ? audit(self.optsWithGlobals()) : verify(file, self.optsWithGlobals()));
    });
}
