/** Calls firewalld on the system bus; see firewalld.dbus(5). busctl spares each call the start of firewall-cmd's Python. */

import { GodwitError } from "../../../../shared/error.ts";
import { runCommand } from "../../../../shared/programs/command.ts";
import type { Settings } from "./settings.ts";

const NAME = "org.fedoraproject.FirewallD1";
export const RUNTIME = "/org/fedoraproject/FirewallD1";
export const PERMANENT = `${RUNTIME}/config`;
/** firewalld answers nothing while it reloads. */
const TIMEOUT_SECONDS = 120;

/**
 * Call this only if firewalld's table is in this network namespace. The bus is the whole machine's, so an agent in a
 * namespace of its own would reach a firewalld that is not its host's.
 *
 * @param method such as "zone.getZones"
 * @param words the signature and the arguments, as busctl takes them
 */
export async function call<T = void>(object: string, method: string, ...words: string[]): Promise<T> {
  const parts = [NAME, ...method.split(".")];
  const member = parts.splice(-1);
  const flags = ["--json=short", "--auto-start=no", `--timeout=${TIMEOUT_SECONDS}`];
  const { code, stderr, stdout } = await runCommand(
    "busctl",
    [...flags, "call", NAME, object, parts.join("."), ...member, ...words],
    { timeoutMs: 2 * TIMEOUT_SECONDS * 1_000 },
  );
  if (code !== 0) throw new GodwitError("unavailable", `firewalld: ${method}: ${stderr.trim()}`);
  // busctl wraps the answer, and each variant in it, in an object with its type.
  const unwrap = (_: string, value: { data?: unknown; type?: unknown }): unknown =>
    typeof value.type === "string" && value.data !== undefined ? value.data : value;
  return (JSON.parse(stdout || "[]", unwrap) as [T])[0];
}

export const defaultZone = (): Promise<string> => call(RUNTIME, "getDefaultZone");
export const zoneSettings = (name: string): Promise<Settings> =>
  call(RUNTIME, "zone.getZoneSettings2", "s", name);
/** Returns "" for an interface that falls to the default zone. */
export const zoneOfInterface = (name: string): Promise<string> =>
  call(RUNTIME, "zone.getZoneOfInterface", "s", name);
export const activeZones = (): Promise<Record<string, Settings>> => call(RUNTIME, "zone.getActiveZones");
export const activePolicies = async (): Promise<string[]> =>
  Object.keys(await call<object>(RUNTIME, "policy.getActivePolicies"));

/** Returns the object that has this name in the permanent configuration, if there is one. */
export async function findPermanent(
  kind: "IPSet" | "Policy" | "Zone",
  name: string,
): Promise<string | undefined> {
  const names = await call<string[]>(PERMANENT, `config.get${kind}Names`);
  return names.includes(name)
    ? await call<string>(PERMANENT, `config.get${kind}ByName`, "s", name)
    : undefined;
}
