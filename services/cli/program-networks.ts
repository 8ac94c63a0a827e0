/** Flags of the `network` verbs. */

import { type Command, Option } from "commander";
import { GodwitError } from "../../shared/error.ts";
import type { Membership } from "../../proto/gen/godwit/v1/spec.ts";
import type { OutputFormat } from "./output.ts";
import { apiOption, lazily, verb } from "./shared-flags.ts";
import { parseMembership } from "../../proto/settings/declared/networking.ts";

interface Common {
  readonly api?: string;
  readonly output: OutputFormat;
}
interface CreateFlags extends Common {
  readonly range?: string;
  readonly range6?: string;
  readonly external?: string;
  readonly routed?: true;
  readonly project?: string;
}
interface SetFlags extends Common {
  readonly isolation?: "on" | "off";
  readonly encryption?: "on" | "off";
  /** False stands for --no-entry. */
  readonly entry?: Membership | false;
}

const verbs = () => import("./verb/network.ts");

export function addNetworkVerbs(program: Command): void {
  const network = program
    .command("network")
    .description("manage private networks and addresses of the LAN: create, ls, inspect, rm, show, set");
  verb(network, "create", "create a private network, or with --external or --routed a range of LAN addresses")
    .argument("<name>")
    .option(
      "--range <addresses>",
      "such as 10.1.0.0/24 (default: a free /24), or for a LAN 192.0.2.50-192.0.2.99",
    )
    .option("--range6 <prefix>", "give its containers IPv6 addresses too, such as fd00:1::/64")
    .option(
      "--external <interface>",
      "the hosts' interface on the LAN, where they answer ARP and NDP for the addresses",
    )
    .option("--routed", "the hosts' routing daemons announce the addresses instead")
    .option("--project <name>", 'the project whose containers may use it (default "default"; for a LAN, all)')
    .action(async (name: string, _: unknown, self: Command) => {
      const flags = self.optsWithGlobals<CreateFlags>();
      const { external = "", project = "", range = "", range6 = "", routed = false } = flags;
      const given = { name, project, range, range6, external, routed, number: 0, next: 0, createdAtMs: 0 };
      await (await verbs()).createNetwork(given, flags);
    });
  verb(network, "ls", "list networks").action(lazily(async () => (await verbs()).listNetworks));
  verb(network, "inspect", "show a network and its containers")
    .argument("<name>")
    .action(lazily<[string]>(async () => (await verbs()).inspectNetwork));
  network
    .command("rm")
    .description("remove networks that nothing uses")
    .argument("<names...>")
    .addOption(apiOption())
    .action(lazily<[string[]]>(async () => (await verbs()).removeNetworks));
  verb(network, "share", "let the containers of another project join a private network")
    .argument("<name>")
    .argument("<project>")
    .option("--end", "take that back; the project must have left the network", false)
    .action(async (name: string, project: string, { end }: { end: boolean }, self: Command) => {
      await (await verbs()).shareNetwork({ name, project, ends: end }, self.optsWithGlobals());
    });
  verb(network, "show", "show the cluster's entry address, isolation and encryption").action(
    async (_: unknown, self: Command) => {
      await (await verbs()).connectivity(undefined, self.optsWithGlobals());
    },
  );
  verb(network, "set", "change the cluster's entry address, isolation or encryption")
    .option(
      "--entry <lan[:address]>",
      "let all published ports answer at an address that outlives any node",
      parseMembership,
    )
    .option("--no-entry", "remove the entry address")
    .addOption(
      new Option(
        "--isolation <state>",
        "keep containers away from other projects and from programs of the hosts",
      ).choices(["on", "off"]),
    )
    .addOption(
      new Option("--encryption <state>", "encrypt what containers send between hosts").choices(["on", "off"]),
    )
    .action(async (_: unknown, self: Command) => {
      const flags = self.optsWithGlobals<SetFlags>();
      const { encryption, entry, isolation } = flags;
      if ((entry ?? isolation ?? encryption) === undefined)
        throw new GodwitError("invalid", "no change given; see 'godwit network set --help'");
      const change = {
        isolation: isolation && isolation === "on",
        encryption: encryption && encryption === "on",
        entry: entry === false ? { network: "", address: "" } : entry,
      };
      await (await verbs()).connectivity(change, flags);
    });
}
