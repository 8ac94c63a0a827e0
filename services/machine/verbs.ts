/** The verbs that set up this machine itself: `init`, `join`, `leave`, `doctor` and `certificate`. */

import { existsSync, readFileSync } from "node:fs";
import { hostname } from "node:os";
import { resolve } from "node:path";

import { parse } from "yaml";

import { parseAgentConfig, readAgentConfig } from "../../agent/config.ts";
import { runCommand } from "../../agent/native/command.ts";
import { GodwitError, messageOf } from "../../proto/contract/error.ts";
import { isName } from "../../proto/contract/ids.ts";
import { parseToken } from "../../proto/contract/join-token.ts";
import { createOperator, renew } from "./certificates.ts";
import { ask, meet, patiently } from "./control-client.ts";
import { API_PORT } from "./control-config.ts";
import { checkUnused, startControl } from "./control.ts";
import { examine, type Finding, type Surroundings } from "./doctor.ts";
import { DATA_DIR, FILES, readMembership } from "./files.ts";
import * as host from "./host.ts";
import { checkInstalled, checkRoot, checkRunning, CONTROL_UNITS } from "./units.ts";
import { API_SOCKET } from "../cli/address.ts";
import { EXIT, ExitWith, isUnreachable } from "../cli/failure.ts";
import { type OutputFormat, printJson } from "../cli/output.ts";
import { remark, say } from "../cli/say.ts";
import { connectApi } from "../cli/session.ts";
import { sayInvitation } from "../cli/verb/node.ts";

const API_UP_WITHIN_MS = 600_000;

export interface SetUpFlags {
  readonly name?: string;
  readonly address?: string;
  readonly apiName?: readonly string[];
  readonly config?: string;
  readonly checks: boolean;
}

/** Reads the file of --config, whose keys "agent" and "api" hold settings for agent.json and api.json. */
function furtherSettings(path: string | undefined): { agent: object; api: object } {
  try {
    const {
      agent = {},
      api = {},
      ...rest
    } = (path === undefined ? {} : parse(readFileSync(path, "utf8"))) as Record<string, object>;
    const [unknown] = Object.keys(rest);
    if (unknown !== undefined) throw new Error(`unknown key '${unknown}'; use 'agent' and 'api'`);
    return { agent, api };
  } catch (cause) {
    throw new GodwitError("invalid", `${path}: ${messageOf(cause)}`, { cause });
  }
}

/** Checks everything that was given, before anything is changed. */
function settingsOf(flags: SetUpFlags, usualAddress: string) {
  const name = flags.name ?? hostname().toLowerCase().split(".")[0] ?? "";
  if (!isName(name))
    throw new GodwitError(
      "invalid",
      `'${name}' cannot be a node's name: give a --name of a-z, 0-9 and dashes`,
    );
  const address = flags.address ?? usualAddress;
  if (address === "")
    throw new GodwitError("invalid", "this machine has no default route: give its --address");
  const apiNames = flags.apiName ?? [];
  const wrong = apiNames.find((one) => !/^[\w.:-]+$/.test(one));
  if (wrong !== undefined)
    throw new GodwitError("invalid", `'${wrong}' is neither a host name nor an address`);
  const further = furtherSettings(flags.config);
  const needed = { node: name, underlayAddress: address, stateDir: "/a", dataDir: "/b", natsUrl: "c" };
  parseAgentConfig({ ...needed, ...further.agent }, flags.config ?? "--address");
  return { name, address, apiNames, ...further };
}

const lineOf = ({ check, cure, found, result }: Finding): string =>
  `${result.padEnd(8)} ${check.padEnd(13)} ${found}${cure === "" ? "" : `\n${" ".repeat(23)}${cure}`}`;

async function checkFirst(flags: SetUpFlags, around: Surroundings): Promise<void> {
  const findings = flags.checks ? await examine(around) : [];
  for (const finding of findings) if (finding.result !== "ok") remark(lineOf(finding));
  if (findings.some(({ result }) => result === "failed"))
    throw new GodwitError(
      "refused",
      "this machine cannot be a host, and nothing was changed; --no-checks goes on anyway",
    );
}

/** Only looks the route up, and sends nothing. */
async function addressToOutside(): Promise<string> {
  const { stdout } = await runCommand("ip", ["-4", "route", "get", "192.0.2.1"]);
  return / src (\S+)/.exec(stdout)?.[1] ?? "";
}

export async function init(flags: SetUpFlags): Promise<void> {
  checkInstalled();
  checkUnused();
  const settings = settingsOf(flags, readMembership()?.host ?? (await addressToOutside()));
  await checkFirst(flags, settings);
  await startControl(settings);
  const invite = () =>
    patiently(
      "the API does not answer: see 'journalctl -u godwit-api -u nats-server'",
      API_UP_WITHIN_MS,
      async () => {
        await checkRunning(CONTROL_UNITS);
        if (!existsSync(API_SOCKET)) return undefined;
        using api = await connectApi(`unix:${API_SOCKET}`);
        return await api.call("invite", { validSeconds: 0 }).catch((error: unknown) => {
          if (!isUnreachable(error)) throw error;
          return undefined;
        });
      },
    );
  const own = await invite();
  const token = parseToken(own.token);
  const wasMember = readMembership() !== undefined;
  const node = await host.join(token, (await meet(token)).authority, settings);
  say(`${node} is ready at ${token.host}, and controls the cluster`);
  sayInvitation(wasMember ? own : await invite());
}

export async function join(text: string, flags: SetUpFlags): Promise<void> {
  const token = parseToken(text === "-" ? readFileSync(0, "utf8") : text);
  checkInstalled();
  host.checkJoinable(token);
  const { authority, ownAddress } = await meet(token);
  const settings = settingsOf(flags, ownAddress);
  await checkFirst(flags, { address: settings.address, controlAddress: token.host });
  say(
    `${await host.join(token, authority, settings)} is ready at ${readAgentConfig(FILES.agent).underlayAddress}`,
  );
}

export async function leave({ force }: { readonly force: boolean }): Promise<void> {
  checkInstalled();
  const { containers, node } = await host.leave(force);
  say(`${node} has left the cluster; its images and kept files stay in ${DATA_DIR}`);
  if (containers > 0)
    say(
      `${containers} containers are still here. They are frozen when the lease ends, and a reboot ends them.`,
    );
  if (force) say(`If the cluster still exists, run 'godwit node rm ${node}' there.`);
}

export async function doctor(output: OutputFormat): Promise<void> {
  checkRoot();
  const membership = readMembership();
  const findings = await examine({
    address: existsSync(FILES.agent) ? readAgentConfig(FILES.agent).underlayAddress : undefined,
    controlAddress: membership?.host,
    controlTimeMs:
      membership &&
      (async () => (await ask(host.lineOf(membership), "status", { node: membership.node })).nowMs),
  });
  if (output === "json") printJson(findings);
  else for (const finding of findings) say(lineOf(finding));
  if (findings.some(({ result }) => result === "failed")) throw new ExitWith(EXIT.failed);
}

export async function renewCertificates({ force }: { readonly force: boolean }): Promise<void> {
  checkInstalled();
  const renewed = await renew(force);
  say(renewed.length === 0 ? "no certificate is due" : `renewed ${renewed.join(", ")}`);
}

export async function createCertificate(name: string, { out }: { readonly out: string }): Promise<void> {
  checkRoot();
  const folder = resolve(out);
  await createOperator(name, folder);
  say(`export GODWIT_API=${readMembership()?.host}:${API_PORT} GODWIT_TLS_CA=${folder}/ca.crt`);
  say(`export GODWIT_TLS_CERT=${folder}/${name}.crt GODWIT_TLS_KEY=${folder}/${name}.key`);
}
