/** Where a container may be placed, and how it competes with others for room. */

import { checkConstraints, checkMatches, checkPorts } from "../check/placement.ts";
import { isName } from "../../contract/ids.ts";
import { DEFAULT_PROJECT } from "../../contract/rights.ts";
import { PlacementStrategy, PreemptionPolicy, type PublishedPort } from "../../gen/godwit/v1/spec.ts";
import { checkName } from "../check/networks.ts";
import { bareFlag, flag, listFlag, oneOf } from "../flag.ts";
import { list, merged, plainText, shownAs } from "../forms.ts";
import { invalid, quoted } from "../invalid.ts";
import { choiceKey, key } from "../key.ts";
import {
  constraintText,
  matchText,
  parseConstraint,
  parseMatch,
  parsePort,
  parsePriority,
  portText,
} from "../parse/placement.ts";
import { unlessZero } from "../plain.ts";
import { FIXED, READ_BY_SCHEDULER, SET_BY_HOST, type Settings } from "../setting.ts";
import { parsePreemption, PREEMPTIONS, preemptionWord, STRATEGIES, strategyWord } from "../words.ts";
import { rangeText } from "../../contract/port-range.ts";

const MAX_PRIORITY = 1_000_000;
const PAIRS = "a list of NAME=VALUE";

const PUBLISH = list(
  ["publish", 'a list of HOST:CONTAINER such as "8080:80"'],
  "-p, --publish <host:container>",
  "forward a port of every node to the container, such as 8080:80, 192.0.2.1:53:53/udp or 10000-12000",
  parsePort,
  portText,
);
const hostSideOf = (port: PublishedPort) => `${rangeText(port.hostPort, port)}/${port.protocol || "tcp"}`;
const UNPUBLISH = listFlag(
  "--unpublish <port>",
  "stop forwarding this port, such as 8080, 5353/udp or 10000-12000",
  (port) => (port.includes("/") ? port.toLowerCase() : `${port}/tcp`),
);

export const PLACEMENT = {
  node: {
    flag: flag("--node <name>", "start it on this node", String),
    // The scheduler places the containers of services.
    key: undefined,
    change: { ...FIXED, replicas: "none" },
    check: (node) => {
      if (node !== "" && !isName(node)) throw invalid(`${quoted(node)} is not a valid node name`);
    },
    json: (node) => ({ node: node || null }),
  },
  constraints: {
    ...list(
      ["constraints", `${PAIRS} or NAME!=VALUE`],
      "--constraint <rule>",
      "only on nodes with this label: NAME=VALUE or NAME!=VALUE. NAME can also be node.name, arch, kernel or cgroup; VALUE can end in *",
      parseConstraint,
      constraintText,
    ),
    change: FIXED,
    check: checkConstraints,
    ...shownAs("constraints", "Constraints", constraintText),
  },
  affinity: {
    ...list(
      ["affinity", PAIRS],
      "--affinity <label=value>",
      "only on nodes that have a container with this label",
      parseMatch,
      matchText,
    ),
    change: FIXED,
    check: (matches) => checkMatches("affinity", matches),
    ...shownAs("affinity", "Affinity", matchText),
  },
  antiAffinity: {
    ...list(
      ["antiAffinity", PAIRS],
      "--anti-affinity <label=value>",
      "only on nodes without a container with this label, and keep such containers away later",
      parseMatch,
      matchText,
    ),
    change: FIXED,
    check: (matches, { affinity }) => {
      checkMatches("anti-affinity", matches);
      const both = affinity.map(matchText).find((text) => matches.map(matchText).includes(text));
      if (both !== undefined) throw invalid(`affinity and anti-affinity cannot both name ${both}`);
    },
    ...shownAs("antiAffinity", "Anti-affinity", matchText),
  },
  ports: {
    ...PUBLISH,
    update: {
      options: [...UNPUBLISH.options, ...PUBLISH.flag.options],
      apply: (before, given) =>
        merged("published port", hostSideOf, before, UNPUBLISH.value(given), PUBLISH.flag.value(given)),
    },
    change: SET_BY_HOST,
    check: checkPorts,
    ...shownAs("publish", "Published", portText),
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
    key: choiceKey<PlacementStrategy>("strategy", STRATEGIES),
    meaning: "place it on the emptiest node or on the fullest that has room (default: the cluster's)",
    change: FIXED,
    json: (strategy) => ({ strategy: strategyWord(strategy) }),
  },
  project: {
    ...plainText(
      "--project <name>",
      'project whose quota it counts against (default "default")',
      "the name of a project",
    ),
    change: FIXED,
    check: (project) => project === "" || checkName("project", project),
    json: (project) => ({ project: project || DEFAULT_PROJECT }),
    rows: (project) => ({ Project: project || DEFAULT_PROJECT }),
  },
  priority: {
    flag: flag(
      "--priority <number>",
      "containers with a higher number are placed first, and others may have to make room for them (default 0)",
      parsePriority,
    ),
    key: key("priority", (map, name) => map.parsed(name, "a whole number", parsePriority), unlessZero),
    change: READ_BY_SCHEDULER,
    check: (priority) => {
      if (!Number.isInteger(priority) || Math.abs(priority) > MAX_PRIORITY)
        throw invalid(`the priority ${priority} is not between -${MAX_PRIORITY} and ${MAX_PRIORITY}`);
    },
    rows: (priority, { preemption }) => ({
      Priority: `${priority}, preemption ${preemptionWord(preemption)}`,
    }),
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
    change: READ_BY_SCHEDULER,
    json: (policy) => ({ preemption: preemptionWord(policy) }),
  },
} satisfies Partial<Settings>;
