/** Placement filters for the constraints of a container and the architecture of its image. */

import { ociArchitecture, satisfies } from "../../model/labels.ts";
import type { Filter } from "./filter.ts";
import { constraintText } from "../../../proto/settings/parse/placement.ts";

/** Applies `--constraint k=v` and `k!=v` to the labels and attributes of a node. */
export const CONSTRAINTS: Filter = {
  kind: "constraint",
  concerns: ({ constraints }) => constraints.length > 0,
  blocks: ({ constraints }, { name, node }) => {
    for (const constraint of constraints) if (!satisfies(name, node, constraint)) return true;
    return false;
  },
  obstacles: ({ constraints }, { name, node }) =>
    constraints
      .filter((constraint) => !satisfies(name, node, constraint))
      .map((constraint) => {
        const text = constraintText(constraint);
        return {
          code: "refused",
          message: `node ${name} does not satisfy the constraint ${text}`,
          one: `does not satisfy ${text}`,
          many: `do not satisfy ${text}`,
        };
      }),
};

/** Keeps a container off nodes that its image was not built for. */
export const ARCHITECTURE: Filter = {
  kind: "architecture",
  concerns: ({ arch }) => arch !== "",
  blocks: ({ arch }, { node }) => node.info !== undefined && misfits(arch, node.info.arch),
  obstacles: ({ arch }, { name, node }) =>
    node.info === undefined || !misfits(arch, node.info.arch)
      ? []
      : [
          {
            code: "refused",
            message: `node ${name} is ${ociArchitecture(node.info.arch)}, but the image is for ${arch}`,
            one: `is not ${arch}, which the image needs`,
            many: `are not ${arch}, which the image needs`,
          },
        ],
};

/** A node that does not report its architecture counts as fitting. */
const misfits = (arch: string, node: string): boolean => node !== "" && ociArchitecture(node) !== arch;
