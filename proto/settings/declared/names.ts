/** A container's name, host name and labels. */

import { foreignName, isFullName, shortName } from "../../contract/full-names.ts";
import { LONGEST_LIST } from "../../contract/limits.ts";
import { isLabelKey } from "../../contract/node-labels.ts";
import type { ContainerSpec } from "../../gen/godwit/v1/spec.ts";
import { flag, listFlag } from "../flag.ts";
import { assignments, plainText, UNWRITTEN } from "../forms.ts";
import { checkCount, invalid, quoted } from "../invalid.ts";
import { addAssignment } from "../parse/assignment.ts";
import { FIXED, type Settings, STORED_BY_HOST } from "../setting.ts";

/** It is an argument of `run` and of `rename`. For services, the scheduler chooses it. */
export const name: Settings["name"] = {
  ...UNWRITTEN,
  change: { ...STORED_BY_HOST, replicas: "none" },
  check: (_, spec) => {
    if (!isFullName(spec.name))
      throw invalid(
        `${quoted(spec.name)} is not a valid container name: use 1 to 63 lower-case letters, digits and dashes, no dash at either end`,
      );
    for (const [at, { name }] of [spec, ...spec.volumes].entries()) {
      const foreign = isFullName(name)
        ? foreignName(at === 0 ? "container" : "volume", name, spec.project)
        : undefined;
      if (foreign !== undefined) throw invalid(foreign);
    }
  },
};

/** One or more DNS labels, separated by dots. */
const HOST_NAME = /^[a-z0-9]([a-z0-9-]*[a-z0-9])?(\.[a-z0-9]([a-z0-9-]*[a-z0-9])?)*$/i;
/** Longest host name that the kernel accepts, in characters. */
const MAX_HOST_NAME = 64;

const hostnameOf = (spec: ContainerSpec): string => spec.hostname || shortName(spec.name);

export const hostname: Settings["hostname"] = {
  ...plainText(
    "--hostname <name>",
    "host name that its programs see (default: the container's name)",
    "a host name",
  ),
  // A rename writes the former name into this field, so that the programs see no change.
  change: { ...FIXED, host: "stores", isSame: (before, after) => hostnameOf(before) === hostnameOf(after) },
  check: (text) => {
    if (text !== "" && (text.length > MAX_HOST_NAME || !HOST_NAME.test(text)))
      throw invalid(
        `${quoted(text)} is not a valid host name: use 1 to ${MAX_HOST_NAME} letters, digits, dashes and dots, such as db.example.org`,
      );
  },
  json: (text) => ({ hostname: text || null }),
};

export const checkLabelKey = (key: string): void => {
  if (!isLabelKey(key))
    throw invalid(`${quoted(key)} is not a valid label name: use letters, digits, ".", "_", "/" and "-"`);
};

export const labelText = (labels: { readonly [key: string]: string }): string =>
  Object.entries(labels)
    .map(([key, value]) => `${key}=${value}`)
    .sort()
    .join(",");

export const labels: Settings["labels"] = {
  ...assignments(
    "labels",
    "label",
    flag("-l, --label <name=value>", "add a label; can be repeated", (text, before = {}) =>
      addAssignment(text, before, "label"),
    ),
    listFlag("--unset-label <name>", "remove a label", String),
  ),
  meaning: "labels, which `affinity` and `antiAffinity` can ask for",
  change: STORED_BY_HOST,
  check: (given) => {
    checkCount("labels", Object.keys(given).length, LONGEST_LIST);
    Object.keys(given).forEach(checkLabelKey);
  },
  rows: (given) => ({ Labels: labelText(given) || "-" }),
};
