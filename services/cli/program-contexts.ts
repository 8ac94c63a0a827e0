/** Flags of `login`, `logout` and `context`, and the flag `--context` of all verbs that call the API. */

import { type Command, Option } from "commander";

import { GodwitError } from "../../shared/error.ts";
import { selectContext } from "../client/contexts.ts";
import { apiOption, lazily, outputOption } from "./shared-flags.ts";

const logins = () => import("./verb/login.ts");
const contexts = () => import("./verb/context.ts");

const contextOption = (
  description = "the context to use instead of the current one (default: $GODWIT_CONTEXT)",
): Option => new Option("--context <name>", description);

export function addContextVerbs(program: Command): void {
  program
    .command("login")
    .description("log in to a cluster with your company's account, and keep the login in a context")
    .argument("[address]", "HOST or HOST:PORT of the API (default: $GODWIT_API, then the current context)")
    .addOption(contextOption("the context's name (default: the host)"))
    .option("--fingerprint <hash>", "trust the cluster's authority if it has this fingerprint")
    .addOption(
      new Option("--ca <file>", "trust this authority, the cluster's ca.crt").conflicts("fingerprint"),
    )
    .option("--token-stdin", "keep a token from standard input instead of logging in at the provider")
    .option("--issuer <url>", "log in at this provider, store nothing, and print a value for GODWIT_TOKEN")
    .option("--client-id <id>", "Godwit's id at the provider of --issuer")
    .option(
      "--scope <scopes>",
      'what to ask the provider for (default: what the cluster says; with --issuer, "openid email")',
    )
    .action(lazily<[string | undefined]>(async () => (await logins()).logIn));
  program
    .command("logout")
    .description("remove a context's login or token, and revoke the login at the provider")
    .addOption(contextOption())
    .action(async () => await (await logins()).logOut());

  const context = program
    .command("context")
    .description("manage the clusters that you work with: ls, use, unset, add, rm");
  context
    .command("ls")
    .description("list your contexts")
    .addOption(outputOption())
    .action(async (_: unknown, self: Command) => await (await contexts()).listContexts(self.opts()));
  context
    .command("use")
    .description("make a context the current one")
    .argument("<context>")
    .action(async (name: string) => await (await contexts()).useContext(name));
  context
    .command("unset")
    .description("use no context, so that commands go to the cluster on this machine")
    .action(async () => await (await contexts()).useContext(undefined));
  context
    .command("add")
    .description("keep GODWIT_API, GODWIT_TOKEN and the GODWIT_TLS variables as a context")
    .argument("<name>")
    .addOption(apiOption())
    .action(lazily<[string]>(async () => (await contexts()).addContext));
  context
    .command("rm")
    .description("log out of a context, and remove it")
    .argument("<context>")
    .action(async (name: string) => {
      const removed = await (await contexts()).removeContext(name);
      if (removed !== undefined) await (await logins()).endLogin(removed);
    });
}

const takes = (command: Command, flag: string): boolean => command.options.some(({ long }) => long === flag);

/**
 * Gives `--context` to every verb that has `--api`. The flag works through the environment, so that it also holds for the
 * commands that `maintenance run` starts.
 */
export function addContextFlag(program: Command): void {
  const add = (command: Command): void => {
    if (takes(command, "--api")) command.addOption(contextOption());
    for (const child of command.commands) if (child.name() !== "context") add(child);
  };
  add(program);
  program.hook("preAction", (_, verb) => {
    const { api, context } = verb.optsWithGlobals<{ api?: string; context?: string }>();
    if (context === undefined) return;
    if (!takes(verb, "--context")) throw new GodwitError("invalid", `'${verb.name()}' takes no --context`);
    if (api !== undefined)
      throw new GodwitError("invalid", "--api and --context each name a cluster; give only one");
    selectContext(context, process.env);
  });
}
