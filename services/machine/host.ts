/** Makes this machine a host of a cluster, and takes it out again. */

import { createPublicKey, X509Certificate } from "node:crypto";
import { existsSync, rmSync } from "node:fs";

import { readAgentConfig } from "../../agent/config.ts";
import { countContainers } from "../../agent/machine/inventory.ts";
import { runCommand } from "../../shared/programs/command.ts";
import { removeNetwork } from "../../agent/machine/removal.ts";
import { GodwitError } from "../../shared/error.ts";
import { type JoinToken, keyHashOf } from "../../proto/contract/join-token.ts";
import { askOwnAgent } from "../../proto/contract/leaving-socket.ts";
import { newKey, selfSigned } from "../api/membership/authority.ts";
import { natsUrlOf } from "./control/config.ts";
import { ask, type Line, patiently } from "./control-client.ts";
import {
  DATA_DIR,
  FILES,
  isControlMachine,
  type Membership,
  pairOf,
  readJson,
  readMembership,
  readText,
  STATE_DIR,
  store,
  storeOnce,
} from "./files.ts";
import { HOST_UNITS, startUnits, systemctl } from "./units.ts";

/** An agent needs a second or two to start, and a minute on an emulated processor. */
const READY_WITHIN_MS = 300_000;
const [AUTHORITY, OWN] = [pairOf("ca"), pairOf("host")];

export interface HostSettings {
  readonly name: string;
  readonly address: string;
  /** Further settings for agent.json. */
  readonly agent: object;
}

export const ownKeyHash = (): string => keyHashOf({ publicKey: createPublicKey(readText(OWN.keyFile)) });

export const lineOf = ({ hosts, port }: Membership): Line => ({
  hosts,
  port,
  ca: readText(AUTHORITY.certFile),
  cert: readText(OWN.certFile),
  key: readText(OWN.keyFile),
});

/** Refuses a machine that is in another cluster, or that was set up by hand. */
export function checkJoinable(token: JoinToken): void {
  const isMember = existsSync(FILES.membership);
  if (!isMember && existsSync(FILES.agent))
    throw new GodwitError("refused", `this machine was set up by hand: ${FILES.agent} exists`);
  if (
    (isMember || isControlMachine()) &&
    keyHashOf(new X509Certificate(readText(AUTHORITY.certFile))) !== token.authority
  )
    throw new GodwitError("refused", "this machine belongs to another cluster; 'godwit leave' takes it out");
}

/** Resolves with the node's name when it is ready. It can be repeated after an interruption at any point. */
export async function join(
  token: JoinToken,
  authority: X509Certificate,
  settings: HostSettings,
): Promise<string> {
  const { host, port, secret } = token;
  const node = readMembership()?.node ?? settings.name;
  await storeOnce(OWN.keyFile, newKey);
  const ca = authority.toString();
  const line = {
    hosts: [host],
    port,
    ca,
    key: readText(OWN.keyFile),
    cert: await selfSigned(OWN.keyFile, node),
  };
  const { certificate, hosts } = await ask(line, "join", { node, secret });
  store(AUTHORITY.certFile, ca);
  store(OWN.certFile, certificate);
  store(FILES.membership, { node, hosts, port });
  await storeOnce(FILES.agent, () => ({
    node,
    stateDir: STATE_DIR,
    dataDir: DATA_DIR,
    natsUrl: natsUrlOf(hosts),
    natsTls: { ...OWN, caFile: AUTHORITY.certFile },
    underlayAddress: settings.address,
    ...settings.agent,
  }));
  await follow(hosts);
  await startUnits(HOST_UNITS);
  const failure = `${node} has joined, but its agent does not report: see 'journalctl -u godwit-agent'`;
  return await patiently(failure, READY_WITHIN_MS, async () =>
    (await ask(line, "status", { node })).isReady ? node : undefined,
  );
}

/** Makes this host use the control machines at these addresses. Its containers do not notice. */
export async function follow(hosts: readonly string[]): Promise<void> {
  const [membership, agent] = [readMembership(), readJson(FILES.agent) as { natsUrl: string } | undefined];
  if (membership === undefined || agent === undefined) return;
  const natsUrl = natsUrlOf(hosts);
  if (agent.natsUrl === natsUrl && membership.hosts.join() === hosts.join()) return;
  store(FILES.agent, { ...agent, natsUrl });
  await systemctl("try-restart", "godwit-agent");
  store(FILES.membership, { ...membership, hosts });
}

/** Resolves when the agent gets an answer from the leader, and at once if its unit is stopped. */
export async function awaitAgent(): Promise<void> {
  if ((await runCommand("systemctl", ["is-active", "godwit-agent"])).code !== 0) return;
  await patiently("its agent is not back: see 'journalctl -u godwit-agent'", READY_WITHIN_MS, () =>
    askOwnAgent(readAgentConfig(FILES.agent).stateDir, { $case: "status", value: true }),
  );
}

/**
 * Returns the name that the node had, and how many containers are still here. Images and kept files stay too.
 * @param isAlone leave without contacting the cluster, because it is gone
 */
export async function leave(isAlone: boolean): Promise<{ node: string; containers: number }> {
  const membership = readMembership();
  if (membership === undefined) throw new GodwitError("refused", "this machine has joined no cluster");
  if (isControlMachine())
    throw new GodwitError(
      "refused",
      "this is a control machine: use 'godwit control-plane' to give its part to another first",
    );
  const { node } = membership;
  const hasLeft = (): Promise<boolean> =>
    ask(lineOf(membership), "leave", { node }).then(
      (answer) => answer.hasLeft,
      (error: unknown) => {
        if (error instanceof GodwitError && error.code === "not-found") return true;
        throw error;
      },
    );
  if (!isAlone) await hasLeft();
  await systemctl("disable", "--now", "godwit-agent", "godwit-renew.timer", "godwit-machine.socket");
  await systemctl("stop", "godwit-machine");
  // A checkout whose units were installed by an earlier version lacks this one.
  await runCommand("systemctl", ["stop", "godwit-shutdown"]);
  if (!isAlone)
    await patiently(
      `the cluster still has ${node}`,
      READY_WITHIN_MS,
      async () => (await hasLeft()) || undefined,
    );
  await systemctl("disable", "godwit-containers");
  const config = existsSync(FILES.agent) ? readAgentConfig(FILES.agent) : undefined;
  const containers = config === undefined ? 0 : countContainers(config);
  // Remaining containers may be running elsewhere too, so the fence has to stay and keep them frozen.
  if (containers === 0) {
    await systemctl("stop", "godwit-containers");
    await runCommand("systemctl", ["kill", "--signal=KILL", "godwit-agent"]);
    await removeNetwork(config?.stateDir ?? STATE_DIR);
  }
  for (const path of [
    FILES.agent,
    FILES.membership,
    OWN.keyFile,
    OWN.certFile,
    AUTHORITY.certFile,
    FILES.lock,
  ])
    rmSync(path, { force: true });
  return { node, containers };
}
