import { expect, test } from "vitest";
import { NodeState } from "../../../proto/gen/godwit/v1/log.ts";
import { command } from "../../state/command.ts";
import { Drive } from "../../testing/drive.ts";
import { NodeOperations } from "./operations.ts";
import { contextOf } from "../../testing/operations-context.ts";

const open = (): { nodes: NodeOperations; written: string[]; drive: Drive } => {
  const drive = new Drive("n1", "n2");
  drive.must(command("nodeStateChanged", { node: "n2", state: NodeState.LOST, reason: "" }));
  const written: string[] = [];
  const nodes = new NodeOperations(
    contextOf(drive, {
      append: async (one) => {
        written.push(one.command?.$case ?? "");
        return drive.try(one);
      },
    }),
  );
  return { drive, nodes, written };
};

test("a host's certificate is revoked before its node is removed", async () => {
  const { drive, nodes, written } = open();
  await nodes.remove("n2", false);
  expect(written).toEqual(["hostBarred", "nodeRemoved"]);
  expect(Object.keys(drive.cluster.state.barredHosts)).toEqual(["n2"]);
  expect(await nodes.markStolen("n2")).toEqual([]);
  await expect(nodes.markStolen("n9")).rejects.toMatchObject({ code: "not-found" });
});
