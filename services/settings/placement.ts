/** Where a container may be placed, and how it competes with others for room. */

import { PlacementStrategy, PreemptionPolicy, type ContainerSpec } from "../../proto/gen/godwit/v1/spec.ts";
import { addConstraint, addMatch, addPort, parsePriority } from "./placement-flags.ts";
import { constraintText, matchText, portText } from "../cli/shape/placement.ts";
import { parsePreemption, PREEMPTIONS, preemptionWord, STRATEGIES, strategyWord } from "../text/words.ts";
import { bareFlag, flag, key, oneOf, type Table } from "./field.ts";
import { listKey, textKey } from "./keys.ts";
import { unlessZero } from "./plain.ts";

type Placement = Pick<
  ContainerSpec,
  "constraints" | "affinity" | "antiAffinity" | "ports" | "strategy" | "project" | "priority" | "preemption"
>;

const PAIRS = "a list of NAME=VALUE";

export const PLACEMENT: Table<Placement> = {
  constraints: {
    flag: flag(
      "--constraint <rule>",
      "only on nodes with this label: NAME=VALUE or NAME!=VALUE. NAME can also be node.name, arch, kernel or cgroup; VALUE can end in *; can be repeated",
      (text, before = []) => addConstraint(text, before),
    ),
    key: listKey("constraints", `${PAIRS} or NAME!=VALUE`, addConstraint, constraintText),
    absent: [],
  },
  affinity: {
    flag: flag(
      "--affinity <label=value>",
      "only on nodes that have a container with this label; can be repeated",
      (text, before = []) => addMatch(text, before),
    ),
    key: listKey("affinity", PAIRS, addMatch, matchText),
    absent: [],
  },
  antiAffinity: {
    flag: flag(
      "--anti-affinity <label=value>",
      "only on nodes without a container with this label, and keep such containers away later; can be repeated",
      (text, before = []) => addMatch(text, before),
    ),
    key: listKey("antiAffinity", PAIRS, addMatch, matchText),
    absent: [],
  },
  ports: {
    flag: flag(
      "-p, --publish <host:container>",
      "forward a port of every node to the container, such as 8080:80, 192.0.2.1:53:53/udp or 10000-12000; can be repeated",
      (text, before = []) => addPort(text, before),
    ),
    key: listKey("publish", 'a list of HOST:CONTAINER such as "8080:80"', addPort, portText),
    absent: [],
  },
  strategy: {
    flag: oneOf<PlacementStrategy>(
      bareFlag(
        "--spread",
        "place it on the emptiest node, whatever the cluster's default is",
        PlacementStrategy.SPREAD,
      ),
      bareFlag("--pack", "place it on the fullest node that has room", PlacementStrategy.PACK),
    ),
    key: key(
      "strategy",
      (map, name) => map.choice(name, STRATEGIES),
      (strategy) => (strategy === PlacementStrategy.UNSPECIFIED ? undefined : strategyWord(strategy)),
    ),
    absent: PlacementStrategy.UNSPECIFIED,
  },
  project: {
    flag: flag("--project <name>", 'project whose quota it counts against (default "default")', String),
    key: textKey("project", "the name of a project"),
    absent: "",
  },
  priority: {
    flag: flag(
      "--priority <number>",
      "containers with a higher number are placed first, and others may have to make room for them (default 0)",
      parsePriority,
    ),
    key: key("priority", (map, name) => map.parsed(name, "a whole number", parsePriority), unlessZero),
    absent: 0,
  },
  preemption: {
    flag: flag(
      "--preemption <policy>",
      "how it may make room for a container of higher priority: move (default; while it runs), stop (if it cannot be moved) or never",
      parsePreemption,
    ),
    key: key(
      "preemption",
      // Without the key, a service's containers have UNSPECIFIED, which means the same as MOVE.
      (map, name) => map.choice(name, PREEMPTIONS) ?? PreemptionPolicy.UNSPECIFIED,
      (policy) => (policy === PreemptionPolicy.UNSPECIFIED ? undefined : preemptionWord(policy)),
    ),
    absent: PreemptionPolicy.MOVE,
  },
};
