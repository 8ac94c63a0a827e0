/** Takes the cluster to another version, one machine after the other. */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { globSync } from "node:fs";
import { resolve } from "node:path";
import { setTimeout as delay } from "node:timers/promises";

import { mustRun, runCommand } from "../../shared/programs/command.ts";
import { GodwitError, messageOf } from "../../shared/error.ts";
import { BalancePolicy } from "../../proto/gen/godwit/v1/spec.ts";
import { remark, say } from "../local/say.ts";
import { askApi, listMembers, listNodes, readStatus } from "./cluster.ts";
import { patiently } from "./control-client.ts";
import { has, type Member, namesOf } from "./control/plane.ts";
import { needRole } from "./control/role.ts";
import { FILES, readText } from "./files.ts";
import { checksumOf, natsStepFault, toolsIn, versionIn } from "./package.ts";
import { order, orderEach } from "./remote/client.ts";
import { liveUpgradeFault, planUpgrade } from "./upgrade-plan.ts";
import { workFolder } from "./work.ts";

/** A healthy nats-server is behind for a moment after each entry of the log, so one look is not enough. */
const CONTROL_LOOKS = 10;

export interface UpgradeFlags {
  readonly to?: string;
  readonly evacuate: boolean;
  /** Timeout for a machine to come back, in milliseconds. */
  readonly timeout: number;
}

async function download(folder: string): Promise<string> {
  const slow = { timeoutMs: 1_800_000 };
  await runCommand("apt-get", ["update"], slow);
  await mustRun("env", ["--chdir", folder, "apt-get", "download", "godwit"], slow).catch((cause: unknown) => {
    throw new GodwitError(
      "not-found",
      `apt cannot fetch a package of Godwit (${messageOf(cause)}): give one with --to`,
      { cause },
    );
  });
  return globSync(`${folder}/*.deb`)[0] ?? "";
}

/** Runs another verb, whose progress the operator then sees as usual. */
async function godwit(...words: string[]): Promise<void> {
  // Root's current context may be another cluster than this machine's.
  const environment = { ...process.env, GODWIT_API: readText(FILES.apiAddresses) };
  const child = spawn(process.execPath, [...process.execArgv, process.argv[1] ?? "", ...words], {
    stdio: "inherit",
    env: environment,
  });
  const [code] = (await once(child, "exit")) as [number | null];
  if (code !== 0) throw new GodwitError("refused", `'godwit ${words.join(" ")}' failed`);
}

/** Returns why the control plane cannot spare one of its machines; undefined if it can. */
async function controlFault(control: readonly Member[]): Promise<string | undefined> {
  const { schedulers, servers } = await readStatus();
  const away = control.filter(
    ({ name }) =>
      !schedulers.some(({ id, role }) => id === name && role !== "silent") ||
      !servers.some((one) => one.name === name && one.current),
  );
  return away.length === 0
    ? undefined
    : `the scheduler or the nats-server of ${namesOf(away)} is not up to date`;
}

/** Returns which part of the machine does not run this version yet; undefined if all do. */
async function versionFault(name: string, version: string, isControl: boolean): Promise<string | undefined> {
  const node = (await listNodes()).find((one) => one.name === name);
  if (node?.godwitVersion !== version || node.state === "lost")
    return "its agent does not report as that version";
  const scheduler = isControl ? (await readStatus()).schedulers.find(({ id }) => id === name) : { version };
  return scheduler?.version === version ? undefined : "its scheduler does not run as that version";
}

const nothingChanged = (why: string): GodwitError =>
  new GodwitError("refused", `nothing was changed: ${why}`);

/** Refuses a cluster that cannot run beside the package's version. Agents and schedulers that were set up by hand count too. */
async function checkLive(
  version: string,
  machines: readonly { readonly name: string; readonly version: string }[],
): Promise<void> {
  const { schedulers, warnings } = await readStatus();
  const parts = [
    ...machines,
    ...(await listNodes()).map(({ godwitVersion, name }) => ({ name, version: godwitVersion })),
    ...schedulers
      .filter(({ role }) => role !== "silent")
      .map((one) => ({ name: one.id, version: one.version })),
  ];
  const fault = liveUpgradeFault(version, parts, warnings);
  if (fault !== undefined) throw nothingChanged(fault);
}

/** Returns the machines that do not run the version yet, each with the version of its nats-server. */
async function machinesBehind(version: string, control: readonly Member[]) {
  const { settings } = await askApi((api) => api.call("balanceStatus", {}));
  // Hosts that are off would miss the upgrade, and others might go off in the middle of theirs.
  if (settings?.savePower === true && settings.policy === BalancePolicy.AUTO)
    throw nothingChanged(
      "the cluster saves power: run 'godwit balance set --no-save-power', and wait until all hosts are on",
    );
  const { answers, failures } = await orderEach(await listMembers(), "describe", {});
  if (failures[0] !== undefined) throw nothingChanged(failures[0].error.message);
  await checkLive(
    version,
    answers.map(({ answer, machine }) => ({ name: machine.name, version: answer.version })),
  );
  for (let looks = 1, fault; (fault = await controlFault(control)) !== undefined; looks += 1) {
    if (looks === CONTROL_LOOKS) throw nothingChanged(fault);
    await delay(1_000);
  }
  const behind: (Member & { readonly nats: string | undefined })[] = [];
  for (const { answer, machine } of answers)
    if (answer.version !== version || (await versionFault(machine.name, version, has(control, machine.name))))
      behind.push({ ...machine, nats: answer.nats });
  return behind;
}

/** Returns the machines to upgrade, in order. It says what the package's tools entail, and refuses what cannot work. */
async function prepare(
  file: string,
  { evacuate, version }: { readonly evacuate: boolean; readonly version: string },
  control: readonly Member[],
): Promise<{ machines: Member[]; noWayBack: string | undefined }> {
  const [tools, behind] = [await toolsIn(file), await machinesBehind(version, control)];
  const { leader, natsVersion, schedulers } = await readStatus();
  const nats = tools.get("nats-server");
  for (const { name, nats: present = natsVersion } of behind) {
    const fault = nats !== undefined && has(control, name) ? await natsStepFault(present, nats) : undefined;
    if (fault !== undefined) throw nothingChanged(`on ${name}, ${fault}`);
  }
  const plan = planUpgrade({
    ...{ evacuate, leader, criu: tools.get("criu") },
    machines: behind.map(({ name }) => name),
    schedulers: schedulers.filter(({ id }) => has(control, id)),
    nodes: await listNodes(),
    checkpoints: (await askApi((api) => api.call("listCheckpoints", { container: "" }))).checkpoints,
  });
  const noWayBack = nats === undefined ? undefined : await natsStepFault(nats, natsVersion);
  if (noWayBack !== undefined)
    remark(`notice: this upgrade cannot be undone on control machines: ${noWayBack}`);
  for (const notice of plan.notices) remark(`notice: ${notice}`);
  if (plan.obstacles.length > 0)
    throw nothingChanged(
      `${plan.obstacles.join("; ")}. Without --evacuate, containers keep running where they are`,
    );
  return { machines: plan.order.flatMap((next) => behind.filter(({ name }) => name === next)), noWayBack };
}

/** The caller must hold the machine's lock. It can be repeated, and then goes on where it has stopped. */
export async function upgrade({ evacuate, timeout, to }: UpgradeFlags): Promise<void> {
  const control = needRole().plane.machines;
  using folder = workFolder("upgrade");
  // dpkg-deb would take a name that begins with a dash for a flag.
  const file = resolve(to ?? (await download(folder.path)));
  const [version, checksum] = [await versionIn(file), await checksumOf(file)];
  const { machines, noWayBack } = await prepare(file, { evacuate, version }, control);
  for (const [at, machine] of machines.entries()) {
    const { name } = machine;
    const { version: before } = await order(machine, "describe", {});
    remark(`${name}: from ${before} to ${version}`);
    const node = (await listNodes()).find((one) => one.name === name);
    const moves = evacuate && node !== undefined && node.containers > 0;
    try {
      if (moves) await godwit("node", "evacuate", name);
      await order(machine, "install", { checksum }, { file });
      await patiently("it is not back", timeout, async () => {
        const fault =
          (await versionFault(name, version, has(control, name))) ?? (await controlFault(control));
        if (fault !== undefined) throw new GodwitError("unavailable", fault);
        return true;
      });
      if (!moves) continue;
      await godwit("node", "return", name);
      if (!node.schedulable) await godwit("node", "cordon", name);
    } catch (cause) {
      remark(
        `Upgraded: ${namesOf(machines.slice(0, at)) || "none"}. Not touched: ${namesOf(machines.slice(at + 1)) || "none"}.`,
      );
      remark(`To go on, mend ${name} (see 'journalctl -u "godwit-*"' there) and repeat this command.`);
      remark(
        noWayBack && has(control, name)
          ? `There is no way back for a control machine that has installed the package: ${noWayBack}.`
          : `To go back, run 'apt install --allow-downgrades ./godwit_${before}_amd64.deb' on ${name}, and then 'godwit upgrade --to' with that file here.`,
      );
      if (moves) remark(`Either way, 'godwit node return ${name}' brings its containers back.`);
      throw new GodwitError("internal", `the upgrade has stopped at ${name}: ${messageOf(cause)}`, { cause });
    }
  }
  const byHand = (await listNodes()).filter(({ godwitVersion }) => godwitVersion !== version);
  say(
    byHand.length === 0
      ? `all machines run ${version}`
      : `all machines but ${namesOf(byHand)} run ${version}; those did not use 'godwit join'`,
  );
}
