/**
 * The command `godwit dev`:
 *   up [--nodes N] [--schedulers N] [--data DIR] [--lease-ms N] [--snapshot-every N] [--log-level L] [--no-announce]
 *      [--cpus N] [--memory SIZE] [--disk-rate RATE] [--client-distance D] [--host-distance D]
 *   start [--data DIR]: starts again what has died
 *   cut|mend [--data DIR] NODE
 *   down [--data DIR]
 *   exec [--data DIR] NODE|client -- CMD…
 *   status [--data DIR] [-o table|json]
 * Exit codes: 0 done, 1 failed, 2 wrong usage, 3 refused; for exec, the code of CMD.
 */

import { parseArgs } from "node:util";

import { type ErrorCode, GodwitError } from "../../shared/error.ts";
import { ownArguments } from "../../shared/programs/node-arguments.ts";
import { chosenContext } from "../client/contexts.ts";
import { announced, createUiToken, listNodes } from "./api.ts";
import { parseCapacity } from "./capacity.ts";
import { DevCluster } from "./cluster.ts";
import { parseDistance } from "./distance.ts";
import { devDown } from "./down.ts";
import { enterHostOrExit } from "./enter.ts";
import { httpAddress, uiAddress } from "./web-relay.ts";
import { CLIENT, CLIENT_ADDRESS, DEFAULT_DATA_DIR, ENTRY_ADDRESS } from "./plan.ts";
import { canonicalDataDir, folderOfApi } from "./record.ts";
import { devUp } from "./up.ts";

const USAGE = "usage: godwit dev up|start|down|exec|status|cut|mend [--data DIR] …; see 'godwit dev --help'";
const HELP = `Runs a whole cluster on this machine. Each host has its own network, mount and cgroup namespaces.

  godwit dev up [--nodes N] [--data DIR]       start hosts n1 to nN (default 3) and wait until they are ready
      --schedulers 1|3|5                       number of schedulers, each with its own nats-server (default 1)
      --cpus N  --memory SIZE                  give each host a capacity of its own, such as 0.5 and 1g
      --disk-rate RATE                         let each host read and write this much a second, such as 20m
      --client-distance DISTANCE               add a client outside the hosts' network, at ${CLIENT_ADDRESS}
      --host-distance DISTANCE                 put the hosts this far from each other
      --uplink, --no-uplink                    whether containers reach what this machine reaches, and published
                                               ports answer on its localhost (default: unless --no-announce)
      --lease-ms N  --snapshot-every N  --log-level LEVEL  --no-announce
  godwit dev start [--data DIR]                restart parts that have died: nats-server, the API, a host's shim
  godwit dev down [--data DIR]                 stop the cluster and remove everything that belongs to it
  godwit dev exec [--data DIR] NODE -- CMD…    run a command inside a host, or in 'client'
  godwit dev status [--data DIR] [-o json]     show its processes and whether the API answers
  godwit dev cut [--data DIR] NODE             make a machine fall silent, as in a power cut; with several
                                               schedulers, nN takes the Nth and its nats-server along
  godwit dev mend [--data DIR] NODE            connect it again

A DISTANCE is a list such as rtt=150ms,jitter=10ms,loss=1%,rate=20mbit. Loss and rate apply to each direction.

DIR defaults to $GODWIT_DEV_DATA, then to the folder of the cluster in $GODWIT_API (except for 'up'), then to
${DEFAULT_DATA_DIR}.
`;
const EXIT_CODES: { readonly [code in ErrorCode]?: number } = { invalid: 2, refused: 3 };

const named = (variable: string): string | undefined => process.env[variable] || undefined;

const newData = { data: { type: "string", default: named("GODWIT_DEV_DATA") ?? DEFAULT_DATA_DIR } } as const;
const data = {
  data: {
    type: "string",
    default: named("GODWIT_DEV_DATA") ?? folderOfApi(named("GODWIT_API")) ?? DEFAULT_DATA_DIR,
  },
} as const;

/**
 * Returns true when other commands go to this cluster without --api. services/client/find-cluster.ts
 * decides that in the same way.
 */
function isFoundByItself({ api, dataDir }: DevCluster): boolean {
  if (named("GODWIT_API") !== undefined) return named("GODWIT_API") === api;
  if (chosenContext(process.env) !== undefined) return false;
  const folder = named("GODWIT_DEV_DATA");
  return folder === undefined ? announced() === api : canonicalDataDir(folder) === dataDir;
}

function count(name: string, text: string | undefined): number | undefined {
  if (text === undefined) return undefined;
  if (!/^[1-9]\d{0,8}$/.test(text))
    throw new GodwitError("invalid", `--${name} must be a whole number, not '${text}'`);
  return Number(text);
}

async function up(args: string[]): Promise<void> {
  const options = {
    ...newData,
    nodes: { type: "string" },
    schedulers: { type: "string" },
    cpus: { type: "string" },
    memory: { type: "string" },
    "disk-rate": { type: "string" },
    "client-distance": { type: "string" },
    "host-distance": { type: "string" },
    "lease-ms": { type: "string" },
    "snapshot-every": { type: "string" },
    "log-level": { type: "string" },
    uplink: { type: "boolean", default: false },
    "no-uplink": { type: "boolean", default: false },
    "no-announce": { type: "boolean", default: false },
  } as const;
  const { values } = parseArgs({ args, options });
  const stop = new AbortController();
  for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"] as const) {
    process.on(signal, () =>
      stop.abort(new GodwitError("cancelled", `stopped by ${signal}; everything was removed`)),
    );
  }
  const nodes = count("nodes", values.nodes);
  const schedulers = count("schedulers", values.schedulers);
  const leaseMs = count("lease-ms", values["lease-ms"]);
  const snapshotEvery = count("snapshot-every", values["snapshot-every"]);
  const [clientDistance, hostDistance] = [values["client-distance"], values["host-distance"]].map((text) =>
    text === undefined ? undefined : parseDistance(text),
  );
  const cluster = await devUp({
    clientDistance,
    hostDistance,
    dataDir: values.data,
    announce: !values["no-announce"],
    ...(values.uplink || values["no-uplink"] ? { uplink: !values["no-uplink"] } : {}),
    ...parseCapacity(values),
    signal: stop.signal,
    onProgress: (step) => process.stderr.write(`godwit dev: ${step}\n`),
    ...(nodes === undefined ? {} : { nodes }),
    ...(schedulers === undefined ? {} : { schedulers }),
    ...(leaseMs === undefined ? {} : { leaseMs }),
    ...(snapshotEvery === undefined ? {} : { snapshotEvery }),
    ...(values["log-level"] === undefined ? {} : { logLevel: values["log-level"] }),
  });
  const where = cluster.dataDir === DEFAULT_DATA_DIR ? "" : ` --data ${cluster.dataDir}`;
  const [first] = cluster.nodes;
  const [webUi, http] = [uiAddress(cluster.dataDir), httpAddress(cluster.dataDir)];
  process.stdout.write(
    [
      `The cluster is up with ${cluster.nodes.length === 1 ? "1 host" : `${cluster.nodes.length} hosts`}: ${cluster.nodes.map(({ name }) => name).join(", ")}.`,
      `  API    ${cluster.api}`,
      ...(http === undefined ? [] : [`  HTTP   ${http}`]),
      ...(webUi === undefined ? [] : [`  web UI ${webUi}#token=${await createUiToken(cluster.api)}`]),
      `  logs   ${cluster.dataDir}/logs`,
      "Next steps:",
      `  godwit ${isFoundByItself(cluster) ? "" : `--api ${cluster.api} `}status`,
      `  godwit dev exec${where} ${first?.name ?? "n1"} -- ip address`,
      ...(clientDistance === undefined
        ? []
        : [`  godwit dev exec${where} ${CLIENT} -- curl http://${ENTRY_ADDRESS}:PORT`]),
      `  godwit dev down${where}`,
      "",
    ].join("\n"),
  );
}

async function start(args: string[]): Promise<void> {
  const { values } = parseArgs({ args, options: data });
  const started = await DevCluster.open(values.data).startDead();
  process.stdout.write(
    started.length === 0 ? "Everything is already running.\n" : `Started ${started.join(", ")}.\n`,
  );
}

async function down(args: string[]): Promise<void> {
  const { values } = parseArgs({ args, options: data });
  const removed = await devDown(values.data);
  process.stdout.write(
    removed.length === 0 ? "There was nothing to remove.\n" : `Removed ${removed.join(", ")}.\n`,
  );
}

const silence =
  (isSilent: boolean) =>
  async (args: string[]): Promise<void> => {
    const { positionals, values } = parseArgs({ args, options: data, allowPositionals: true });
    const [node, ...more] = positionals;
    if (node === undefined || more.length > 0)
      throw new GodwitError("invalid", "usage: godwit dev cut|mend [--data DIR] NODE");
    const parts = await DevCluster.open(values.data).setSilent(node, isSilent);
    process.stdout.write(`${isSilent ? "Cut off" : "Connected"} ${parts.join(", ")}.\n`);
  };

function exec(args: string[]): never {
  // Words after "--" belong to the command. Our own options come before it.
  const at = args.indexOf("--");
  const { values, positionals } = parseArgs({
    args: at < 0 ? args : args.slice(0, at),
    options: data,
    allowPositionals: true,
  });
  const [node, ...rest] = positionals;
  const argv = at < 0 ? rest : args.slice(at + 1);
  if (node === undefined || argv.length === 0 || (at >= 0 && rest.length > 0)) {
    throw new GodwitError("invalid", "usage: godwit dev exec [--data DIR] NODE -- CMD…");
  }
  return enterHostOrExit(values.data, node, argv);
}

async function status(args: string[]): Promise<void> {
  const { values } = parseArgs({
    args,
    options: { ...data, output: { type: "string", short: "o", default: "table" } },
  });
  const cluster = DevCluster.open(values.data);
  const nodes = await listNodes(cluster.api);
  const report = {
    dataDir: cluster.dataDir,
    api: cluster.api,
    apiAnswers: nodes !== undefined,
    processes: cluster.processes(),
  };
  if (values.output === "json") process.stdout.write(`${JSON.stringify(report)}\n`);
  else {
    process.stdout.write(
      `${cluster.dataDir}: ${cluster.api} ${nodes === undefined ? "does not answer" : "answers"}\n`,
    );
    for (const { name, pid, lives } of report.processes) {
      process.stdout.write(`  ${name.padEnd(6)} ${lives ? `process ${pid}` : "dead"}\n`);
    }
  }
  if (nodes === undefined || report.processes.some(({ lives }) => !lives)) process.exitCode = 1;
}

const verbs: { readonly [verb: string]: (args: string[]) => Promise<void> | never } = {
  up,
  start,
  down,
  exec,
  status,
  cut: silence(true),
  mend: silence(false),
};
try {
  const [verb = "", ...args] = ownArguments();
  const own = args.includes("--") ? args.slice(0, args.indexOf("--")) : args;
  const asksForHelp = [verb, ...(verb === "exec" ? own.slice(0, 1) : own)].some((word) =>
    ["--help", "-h"].includes(word),
  );
  const run = Object.hasOwn(verbs, verb) ? verbs[verb] : undefined;
  if (asksForHelp || verb === "help") process.stdout.write(HELP);
  else if (run === undefined) throw new GodwitError("invalid", USAGE);
  else await run(args);
} catch (error) {
  const isUsage =
    error instanceof TypeError && String(Reflect.get(error, "code")).startsWith("ERR_PARSE_ARGS");
  const { message, code } = GodwitError.from(error, isUsage ? "invalid" : "internal");
  process.stderr.write(`godwit dev: ${message.split("\n").join(" ")}\n`);
  process.exitCode = EXIT_CODES[code] ?? 1;
}
