/** The verbs that set up this machine itself: `init`, `join`, `leave`, `doctor`, `certificate` and `cluster restore`. */

import { existsSync, readFileSync } from "node:fs";
import { hostname } from "node:os";
import { resolve } from "node:path";

import { parse } from "yaml";

import { parseAgentConfig, readAgentConfig } from "../../../agent/config.ts";
import { encryptionFault } from "../../../agent/machine/requirements.ts";
import { GodwitError, messageOf } from "../../../shared/error.ts";
import { isName } from "../../../proto/contract/ids.ts";
import { parseToken } from "../../../proto/contract/join-token.ts";
import { grantsText } from "../../../proto/contract/rights.ts";
import type { Grant } from "../../../proto/gen/godwit/v1/access.ts";
import { EncryptionStage } from "../../../proto/gen/godwit/v1/network.ts";
import { parseConfig } from "../../api/config.ts";
import { newKey, selfSigned } from "../../api/membership/authority.ts";
import { EXIT, ExitWith } from "../failure.ts";
import { type OutputFormat, printJson } from "../output.ts";
import { remark, say } from "../../local/say.ts";
import { sayInvitation } from "./node.ts";
import { API_BACK_WITHIN_MS, createOperator, renew } from "../../machine/certificates.ts";
import { addressToOutside } from "../../../shared/net/own-address.ts";
import { type Finding, lineOf, type Surroundings } from "../../../proto/contract/verdict.ts";
import { askApi, awaitControlPlane, listMembers } from "../../machine/cluster.ts";
import { ask, meet, patiently } from "../../machine/control-client.ts";
import { catchUp } from "../../machine/control-change.ts";
import { apiConfig, OWN_API_KEYS } from "../../machine/control/config.ts";
import type { Member } from "../../machine/control/plane.ts";
import { newPlane, readRole, startApi, takeRole } from "../../machine/control/role.ts";
import { examine, examineHost } from "../../machine/doctor.ts";
import { DATA_DIR, FILES, isControlMachine, pairOf, readMembership, storeOnce } from "../../machine/files.ts";
import * as host from "../../machine/host.ts";
import { restoreCluster } from "../../machine/recovery/restore.ts";
import { order } from "../../machine/remote/client.ts";
import { checkInstalled, checkRoot } from "../../machine/units.ts";
import { takeLock } from "../../machine/work.ts";
import { PORTS } from "../../../proto/contract/ports.ts";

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
    const own = Object.keys(api).find((key) => OWN_API_KEYS.includes(key));
    if (own !== undefined) throw new Error(`api.${own} follows from the control machines, and cannot be set`);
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
  parseConfig(
    JSON.stringify({ ...further.api, ...apiConfig({ name, address }, { machines: [{ name, address }] }) }),
  );
  return { name, address, apiNames, ...further };
}

async function checkFirst(flags: SetUpFlags, around: Surroundings): Promise<void> {
  const findings = flags.checks ? await examine(around) : [];
  for (const finding of findings) if (finding.result !== "ok") remark(lineOf(finding));
  if (findings.some(({ result }) => result === "failed"))
    throw new GodwitError(
      "refused",
      "this machine cannot be a host, and nothing was changed; --no-checks goes on anyway",
    );
}

/** Returns the settings of a machine that may have been set up before, in full or in part. */
async function ownSettings(flags: SetUpFlags) {
  const { address, name } = readRole()?.own ?? {};
  const agent = existsSync(FILES.agent) ? readAgentConfig(FILES.agent) : undefined;
  const settings = settingsOf(flags, agent?.underlayAddress ?? address ?? (await addressToOutside()));
  return { ...settings, name: agent?.node ?? flags.name ?? name ?? settings.name };
}

async function asMember({ address, name }: host.HostSettings): Promise<Member> {
  await storeOnce(pairOf("host").keyFile, newKey);
  return { name, address, keyHash: host.ownKeyHash() };
}

const invite = () => askApi((api) => api.call("invite", { validSeconds: 0 }));

/** Makes this control machine a host of its own cluster. */
async function joinOwn(settings: host.HostSettings): Promise<void> {
  const token = parseToken((await invite()).token);
  await host.join(token, (await meet(token)).authority, settings);
}

/** A repeated `init` leaves an operator's choice alone. */
const encrypt = (): Promise<void> =>
  askApi(async (api) => {
    const { connectivity } = await api.call("listNetworks", {});
    if (connectivity?.encryption !== true && connectivity?.stage !== EncryptionStage.DECLINED)
      await api.call("setConnectivity", { encryption: true, entry: undefined });
  });

export async function init(flags: SetUpFlags): Promise<void> {
  checkInstalled();
  const unfinished = [FILES.change, FILES.restore].find(existsSync);
  const found =
    unfinished ?? (isControlMachine() ? undefined : [FILES.agent, FILES.api, FILES.nats].find(existsSync));
  if (found !== undefined)
    throw new GodwitError("refused", `this machine is part of a cluster already: ${found} exists`);
  const settings = await ownSettings(flags);
  await checkFirst(flags, settings);
  const unable = await encryptionFault();
  if (unable !== undefined && flags.checks && !isControlMachine())
    throw new GodwitError(
      "refused",
      `this machine cannot encrypt the containers' network, and nothing was changed: ${unable}; --no-checks goes on without`,
    );
  using _ = await takeLock();
  const authority = pairOf("ca");
  await storeOnce(authority.keyFile, newKey);
  await storeOnce(authority.certFile, () => selfSigned(authority.keyFile, "Godwit authority"));
  const first = await asMember(settings);
  const { own, plane } = readRole() ?? { own: first, plane: newPlane([first], settings) };
  await takeRole(own, plane);
  await startApi();
  await awaitControlPlane();
  await joinOwn({ ...settings, ...own });
  if (unable === undefined) await encrypt();
  say(`${own.name} is ready at ${own.address}, and controls the cluster`);
  say(
    `The web UI is at https://${own.address}:${PORTS.webUi}, and 'godwit token create' makes a token for it.`,
  );
  remark("Before other people get a role in a project, run 'godwit project set NAME --isolated'.");
  sayInvitation(await invite());
}

export async function restore(
  file: string,
  flags: SetUpFlags & { readonly key: string; readonly gone?: readonly string[] },
): Promise<void> {
  checkInstalled();
  const settings = await ownSettings(flags);
  if (readMembership() === undefined) await checkFirst(flags, settings);
  using _ = await takeLock();
  const wish = {
    file: resolve(file),
    keyFile: resolve(flags.key),
    gone: flags.gone ?? [],
    own: await asMember(settings),
  };
  await restoreCluster(wish, () => joinOwn(settings));
  say(`${settings.name} controls the cluster, alone until you run 'godwit control-plane add'`);
}

export async function join(text: string, flags: SetUpFlags): Promise<void> {
  const token = parseToken(text === "-" ? readFileSync(0, "utf8") : text);
  checkInstalled();
  host.checkJoinable(token);
  const { authority, ownAddress } = await meet(token);
  const settings = settingsOf(flags, ownAddress);
  await checkFirst(flags, { address: settings.address, controlAddress: token.host, isOnlyHost: true });
  const node = await host.join(token, authority, settings);
  say(`${node} is ready at ${readAgentConfig(FILES.agent).underlayAddress}`);
  remark(`To see a container move here and back, run 'godwit doctor --try ${node}' on a control machine.`);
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

async function examineOther(name: string): Promise<Finding[]> {
  if (!isControlMachine())
    throw new GodwitError("refused", "only a control machine can examine another host");
  const member = (await listMembers()).find((one) => one.name === name);
  if (member === undefined)
    throw new GodwitError("not-found", `no node ${name} has joined with 'godwit join'`);
  return await order(member, "examine", {});
}

export async function doctor(name: string | undefined, output: OutputFormat): Promise<void> {
  checkRoot();
  const findings =
    name === undefined || name === readMembership()?.node ? await examineHost() : await examineOther(name);
  if (output === "json") printJson(findings);
  else for (const finding of findings) say(lineOf(finding));
  if (findings.some(({ result }) => result === "failed")) throw new ExitWith(EXIT.failed);
}

export async function renewCertificates({ force }: { readonly force: boolean }): Promise<void> {
  checkInstalled();
  using _ = await takeLock({ waits: true });
  const renewed = await renew(force);
  say(renewed.length === 0 ? "no certificate is due" : `renewed ${renewed.join(", ")}`);
  // The control machines may have changed while this machine was off.
  await catchUp();
  const own = readMembership();
  if (own !== undefined) {
    const status = () => ask(host.lineOf(own), "status", { node: own.node });
    await host.follow((await patiently("no control machine answers", API_BACK_WITHIN_MS, status)).hosts);
  }
}

export async function createCertificate(
  name: string,
  { out, role }: { readonly out: string; readonly role?: Grant[] },
): Promise<void> {
  checkRoot();
  const folder = resolve(out);
  remark(`cert:${name}: ${grantsText(await createOperator(name, folder, role))}`);
  const apis = readMembership()?.hosts.map((address) => `${address}:${PORTS.api}`) ?? [];
  say(`export GODWIT_API=${apis.join()} GODWIT_TLS_CA=${folder}/ca.crt`);
  say(`export GODWIT_TLS_CERT=${folder}/${name}.crt GODWIT_TLS_KEY=${folder}/${name}.key`);
}
