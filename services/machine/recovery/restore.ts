/** Makes this machine the only control machine of a cluster whose control plane is lost, from a backup. */

import { X509Certificate } from "node:crypto";
import { existsSync, rmSync } from "node:fs";

import { GodwitError } from "../../../shared/error.ts";
import { isName } from "../../../proto/contract/ids.ts";
import { keyHashOf } from "../../../proto/contract/join-token.ts";
import type { State } from "../../../proto/gen/godwit/v1/log.ts";
import { isStolen, rewriteState } from "../../../scheduler/mod.ts";
import { ROLES, selfSigned } from "../../api/membership/authority.ts";
import { remark, say } from "../../local/say.ts";
import { askApi, awaitAgents, awaitControlPlane, listNodes } from "../cluster.ts";
import { leadsAt } from "../control-client.ts";
import { type ControlPlane, type Member, namesOf } from "../control/plane.ts";
import { newPlane, readRole, startApi, stopApi, takeRole } from "../control/role.ts";
import { connectToPlane, loadStreams } from "../control/streams.ts";
import { FILES, pairOf, readJson, readMembership, readText, store } from "../files.ts";
import { certificateOf, onEach, order, orderEach } from "../remote/client.ts";
import { workFolder } from "../work.ts";
import { adopt } from "./adopt.ts";
import { type Manifest, openBackup } from "./archive.ts";
import { findingsOf, type Host } from "./findings.ts";

type Place = Omit<Member, "keyHash">;

export interface RestoreWish {
  readonly file: string;
  readonly keyFile: string;
  readonly own: Member;
  readonly gone: readonly string[];
}

/** The content of FILES.restore. Once it has `hosts`, the log is ready, and a rerun must not replace it. */
interface Progress {
  readonly hosts?: readonly Member[];
  readonly gone?: readonly string[];
  readonly notes?: readonly string[];
}

/** A host that has joined since the backup can be authenticated only by the CA's signature. */
async function visit(place: Place, state: State, authority: X509Certificate): Promise<Host> {
  const shown = await certificateOf(place);
  const keyHash = keyHashOf(shown);
  const isSigned =
    shown.verify(authority.publicKey) && shown.subject === `OU=${ROLES.host}\nCN=${place.name}`;
  if (state.hostKeys[place.name] !== keyHash && (!isSigned || isStolen(state, place.name)))
    throw new GodwitError("refused", `another machine than ${place.name} answers at ${place.address}`);
  const member = { ...place, keyHash };
  return { ...(await order(member, "inventory", {})), ...member };
}

/** Asks the hosts of the backup, and those that they know of. A host that is left out would lose its newer containers. */
async function visitAll(state: State, gone: readonly string[], manifest: Manifest): Promise<Host[]> {
  const authority = new X509Certificate(manifest.authority);
  const asked = new Set(gone);
  const hosts: Host[] = [];
  const silent: Place[] = [];
  let places = Object.entries(state.nodes).flatMap(([name, { info }]) =>
    isStolen(state, name) ? [] : { name, address: info?.underlayAddress ?? "" },
  );
  while (
    (places = places.filter(({ name }) => isName(name) && !asked.has(name) && asked.add(name))).length > 0
  ) {
    const { answers, failures } = await onEach(places, (place) => visit(place, state, authority));
    for (const { error } of failures) remark(error.message);
    silent.push(...failures.map(({ machine }) => machine));
    hosts.push(...answers.map(({ answer }) => answer));
    places = answers.flatMap(({ answer }) => answer.peers);
  }
  if (silent.length > 0)
    throw new GodwitError(
      "refused",
      `no answer from ${namesOf(silent)}, and no other host was changed: start them, or name those that are off for good with --gone`,
    );
  return hosts;
}

/** Two control planes would fight over the hosts, and the old log would be lost. */
async function checkLeaderless(addresses: Iterable<string>, manifest: Manifest): Promise<void> {
  const { keyFile } = pairOf("host");
  const stranger = {
    ca: manifest.authority,
    key: readText(keyFile),
    cert: await selfSigned(keyFile, "nobody"),
  };
  const { answers } = await onEach([...new Set(addresses)], (address) => leadsAt(address, stranger));
  const alive = answers.find(({ answer }) => answer)?.machine;
  if (alive !== undefined)
    throw new GodwitError(
      "refused",
      `the control machine at ${alive} works; to replace its state anyway, run 'systemctl disable --now godwit-api' on all control machines`,
    );
}

async function restoreLog({ file, gone, keyFile, own }: RestoreWish): Promise<Required<Progress>> {
  using folder = workFolder("restore");
  const manifest = await openBackup(file, keyFile, folder.path);
  const { certFile, keyFile: authorityKeyFile } = pairOf("ca");
  if (existsSync(FILES.agent) && (!existsSync(certFile) || readText(certFile) !== manifest.authority))
    throw new GodwitError(
      "refused",
      "this machine belongs to another cluster, or the authority was replaced since the backup",
    );
  await checkLeaderless(
    [...manifest.plane.machines.map(({ address }) => address), ...(readMembership()?.hosts ?? [])],
    manifest,
  );
  remark(`restoring the backup of ${new Date(manifest.takenAtMs).toISOString()}`);
  store(FILES.restore, {});
  if (existsSync(FILES.api)) await stopApi();
  store(certFile, manifest.authority);
  store(authorityKeyFile, manifest.authorityKey);
  const plane = newPlane([own], manifest.plane);
  await takeRole(own, plane);
  await using connection = await connectToPlane(plane);
  await loadStreams(connection, folder.path, 1);
  let progress: Required<Progress> = { hosts: [], gone, notes: [] };
  await rewriteState(connection, async (backup) => {
    const hosts = await visitAll(backup, gone, manifest);
    const unknown = gone.find(
      (name) =>
        !Object.hasOwn(backup.nodes, name) &&
        !hosts.some(({ peers }) => peers.some((one) => one.name === name)),
    );
    if (unknown !== undefined)
      throw new GodwitError("not-found", `neither the backup nor a host knows a node ${unknown}`);
    if (readMembership() === undefined && hosts.some(({ name }) => name === own.name))
      throw new GodwitError("exists", `there is a node named ${own.name} already: give --name`);
    await checkLeaderless(
      hosts.flatMap(({ controlHosts }) => controlHosts),
      manifest,
    );
    const { notes, state } = adopt(backup, findingsOf(hosts, gone, Date.now()));
    progress = {
      hosts: hosts.map(({ address, keyHash, name }) => ({ address, keyHash, name })),
      gone,
      notes,
    };
    return state;
  });
  store(FILES.restore, progress);
  return progress;
}

/** Points the hosts to the new control machine. This must happen before its scheduler starts to count them as lost. */
async function redirect(hosts: readonly Member[], own: Member, plane: ControlPlane): Promise<void> {
  const others = hosts.filter(({ name }) => name !== own.name);
  const { answers } = await orderEach(others, "describe", {});
  const former = answers.filter(({ answer }) => answer.plane !== undefined).map(({ machine }) => machine);
  const [failure] = [
    ...(await orderEach(former, "settle", { plane, keepsStores: true })).failures,
    ...(await orderEach(hosts, "follow", { hosts: [own.address] })).failures,
  ];
  if (failure !== undefined)
    throw new GodwitError("unavailable", `${failure.error.message}; repeat this command when it is back`);
}

/** The caller must hold the machine's lock. It can be repeated after an interruption at any point. */
export async function restoreCluster(wish: RestoreWish, joinAsHost: () => Promise<void>): Promise<void> {
  const earlier = readJson(FILES.restore) as Progress | undefined;
  const {
    gone = [],
    hosts = [],
    notes = [],
  } = earlier?.hosts === undefined ? await restoreLog(wish) : earlier;
  const plane = readRole()?.plane;
  if (plane === undefined) throw new GodwitError("corrupt", `${FILES.control} is missing`);
  await redirect(
    hosts.filter(({ name }) => !wish.gone.includes(name)),
    wish.own,
    plane,
  );
  rmSync(FILES.change, { force: true });
  await startApi();
  await awaitControlPlane();
  for (const { name, state } of await listNodes())
    if (gone.includes(name) && state === "lost")
      await askApi((api) => api.call("removeNode", { node: name, isOff: true, stolen: false }));
  await joinAsHost();
  for (const note of notes) say(note);
  rmSync(FILES.restore);
  await awaitAgents();
}
