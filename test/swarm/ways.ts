/** The ways into and out of the subjects, and the containers at their ends. */

import { CLIENT_ADDRESS, ENTRY_ADDRESS } from "../../services/dev/plan.ts";
import { type TestCluster, until } from "../e2e/cluster.ts";
import { type Kind, type KindName, KINDS, PORTS } from "./kinds.ts";
import { COMMAND, IMAGE, type Lane, Member } from "./members.ts";

/**
 * "main" and "lan" are the subjects. They are two, because a container with an address of the LAN uses it for all that
 * leaves the cluster. "main" and "neighbour" are each the only replica of a service.
 */
type Party = "main" | "lan" | "neighbour" | "client";

interface Way {
  readonly from: Party;
  readonly to: Party;
  /** Default: the own address of `to`. */
  readonly at?: "service" | "node" | "entry" | "route" | "lan";
}

export const WAYS = {
  container: { from: "neighbour", to: "main" },
  "container-out": { from: "main", to: "neighbour" },
  service: { from: "neighbour", to: "main", at: "service" },
  "service-out": { from: "main", to: "neighbour", at: "service" },
  published: { from: "client", to: "main", at: "node" },
  entry: { from: "client", to: "main", at: "entry" },
  route: { from: "client", to: "main", at: "route" },
  outbound: { from: "main", to: "client" },
  lan: { from: "client", to: "lan", at: "lan" },
  "lan-out": { from: "lan", to: "client" },
  "both-frozen": { from: "lan", to: "main" },
} as const satisfies Record<string, Way>;

export type WayName = keyof typeof WAYS;

const LAN_ADDRESS = "10.77.0.150";
const ROUTE_HOST = "swarm.test";
const SHARED_VOLUME = "together:/together:shared,size=256m";
export const RUN_FLAGS = ["--memory", "256m", "--restart", "never", "--stop-grace", "0s"];

export interface Cast extends AsyncDisposable {
  readonly subjects: readonly [string, ...string[]];
  readonly members: readonly Member[];
  readonly lanes: ReadonlyMap<Member, readonly Lane[]>;
}

export interface Traffic {
  readonly ways: readonly WayName[];
  readonly kinds: readonly KindName[];
  /** New conversations on each way. */
  readonly perSecond: number;
  readonly isLossy: (crossesClientLink: boolean) => boolean;
}

/** Turns the proxy on, with its own authority. Resolves with the root certificate. */
export async function startProxy(cluster: TestCluster): Promise<string> {
  await cluster.must("ingress", "on", "--internal");
  return await until("the proxy's root certificate", () => cluster.must("ingress", "root"));
}

export async function untilRouted(cluster: TestCluster, host: string, root: string): Promise<void> {
  const curl = ["curl", "--noproxy", "*", "-sS", "-m", "10", "--resolve", `${host}:443:${ENTRY_ADDRESS}`];
  const script = 'root=$1; shift; echo "$root" | "$@" --cacert /dev/stdin --fail';
  await until(`the route ${host}`, async () => {
    const { code, stderr } = await cluster.dev.run("client", [
      "sh",
      "-c",
      script,
      "sh",
      root,
      ...curl,
      `https://${host}/0`,
    ]);
    if (code !== 0) throw new Error(stderr);
    return true;
  });
}

/** Resolves with the name of its one container, and the service's address. */
async function startService(cluster: TestCluster, name: string, more: object): Promise<[string, string]> {
  const container = { image: IMAGE, command: COMMAND, limits: { memory: "256m" }, stopGrace: "0s", ...more };
  const file = JSON.stringify({ name, replicas: 1, update: { monitor: "0s" }, container });
  const { code, stderr } = await cluster.cli(["apply", "-"], file);
  if (code !== 0) throw new Error(`cannot start the service ${name}: ${stderr}`);
  const [containers, services] = await Promise.all([
    cluster.json<{ name: string }[]>("ps"),
    cluster.json<{ name: string; address: string }[]>("service", "ls"),
  ]);
  const replica = containers.find((one) => one.name.startsWith(name))?.name ?? "";
  return [replica, services.find((one) => one.name === name)?.address ?? ""];
}

function fits(kind: Kind, { at, to }: Way): boolean {
  if (kind.protocol === "web" || at === "route") return kind.protocol === "web" && at === "route";
  return kind.protocol === "udp" || (kind.answerer ?? answererOf(to)) === answererOf(to);
}

const answererOf = (to: Party): Lane["answerer"] => (to === "main" || to === "lan" ? "subject" : "peer");

/**
 * Starts the containers that these ways need.
 * @param root the proxy's certificate, if a way needs it
 */
export async function startCast(
  cluster: TestCluster,
  client: Member,
  { ways, kinds, perSecond, isLossy }: Traffic,
  { isGroup, root = "" }: { readonly isGroup: boolean; readonly root: string | undefined },
): Promise<Cast> {
  const used = ways.filter((name) => kinds.some((kind) => fits(KINDS[kind], WAYS[name])));
  if (used.length === 0) throw new Error("none of these kinds can go through these ways");
  const parties = new Set<Party>(used.flatMap((name) => [WAYS[name].from, WAYS[name].to]));
  if (isGroup) parties.add("main").add("lan");

  const volumes = isGroup ? [SHARED_VOLUME] : [];
  const publish = Object.entries(PORTS).map(
    ([name, port]) => `${port}:${port}/${name === "udp" ? name : "tcp"}`,
  );
  const routes = used.includes("route") ? [`${ROUTE_HOST},port=${PORTS.web}`] : [];
  const names = new Map<Party, string>();
  const serviceAddresses = new Map<Party, string>();
  for (const [party, more] of [
    ["main", { publish, routes, volumes }],
    ["neighbour", {}],
  ] as const) {
    if (!parties.has(party)) continue;
    const [name, address] = await startService(cluster, party, more);
    names.set(party, name);
    serviceAddresses.set(party, address);
  }
  if (parties.has("lan")) {
    const flags = ["--address", `lan:${LAN_ADDRESS}`, ...volumes.flatMap((one) => ["--volume", one])];
    await cluster.must("run", ...RUN_FLAGS, ...flags, "lan", IMAGE, "--", ...COMMAND);
    names.set("lan", "lan");
  }
  const members = new Map([...names].map(([party, name]) => [party, Member.inContainer(cluster, name)]));
  members.set("client", client);
  for (const member of members.values()) await member.untilItSays("listening");
  if (routes.length > 0) await untilRouted(cluster, ROUTE_HOST, root);

  const addressOf = async ({ at, to }: Way): Promise<string> => {
    if (at === undefined)
      return to === "client" ? CLIENT_ADDRESS : (await cluster.container(names.get(to) ?? "")).address;
    const node = cluster.dev.node("n1").underlayAddress;
    return {
      service: serviceAddresses.get(to) ?? "",
      node,
      entry: ENTRY_ADDRESS,
      route: ENTRY_ADDRESS,
      lan: LAN_ADDRESS,
    }[at];
  };
  const lanes = new Map([...members.values()].map((member): [Member, Lane[]] => [member, []]));
  for (const name of used) {
    const way: Way = WAYS[name];
    lanes.get(members.get(way.from) ?? client)?.push({
      way: name,
      address: await addressOf(way),
      portShift: 0,
      ...(way.at === "route" ? { route: { host: ROUTE_HOST, root } } : {}),
      answerer: answererOf(way.to),
      kinds: kinds.filter((kind) => fits(KINDS[kind], way)),
      perSecond,
      isLossy: isLossy([way.from, way.to].includes("client")),
    });
  }
  const [first = "", ...others] = (["main", "lan"] as const).flatMap((party) => names.get(party) ?? []);
  return {
    subjects: [first, ...others],
    members: [...members.values()],
    lanes: new Map([...lanes].filter(([, own]) => own.length > 0)),
    async [Symbol.asyncDispose]() {
      for (const party of names.keys())
        await cluster.must(...(party === "lan" ? ["rm", "--force"] : ["service", "rm"]), party);
    },
  };
}
