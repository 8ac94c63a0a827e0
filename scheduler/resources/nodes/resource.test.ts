import { expect, test } from "vitest";
import { NodeState } from "../../../proto/gen/godwit/v1/log.ts";
import { command } from "../../plan/command.ts";
import { Drive } from "../../testing/drive.ts";
import { sampleSpec } from "../../testing/sample.ts";
import { checkKnownToAll, SINCE } from "../../state/log-version.ts";
import { NodeOperations } from "./resource.ts";
import { contextOf } from "../../testing/operations-context.ts";

const open = (logVersion: number): { nodes: NodeOperations; written: string[]; drive: Drive } => {
  const drive = new Drive("n1", "n2");
  drive.must(command("nodeStateChanged", { node: "n2", state: NodeState.LOST, reason: "" }));
  const written: string[] = [];
  const nodes = new NodeOperations(
    contextOf(drive, {
      append: async (one) => {
        written.push(one.command?.$case ?? "");
        return drive.try(one);
      },
      logVersion: () => logVersion,
    }),
  );
  return { drive, nodes, written };
};

test("no command is written that a running scheduler of an earlier version does not know", async () => {
  const { nodes, written } = open(0);
  await expect(nodes.markStolen("n1")).rejects.toThrow(
    /agent-n1 from the configuration.*node rm --is-off n1/,
  );
  await expect(nodes.setZone("n1", "red")).rejects.toMatchObject({ code: "unavailable" });
  expect(written).toEqual([]);
  await nodes.remove("n2", false);
  expect(written).toEqual(["nodeRemoved"]);
  const spec = sampleSpec("web", { constraints: [{ key: "operator:disk", value: "fast", unequal: false }] });
  expect(() => checkKnownToAll(spec, 0)).toThrow(/operator:disk=fast: upgrade it first/);
  expect(() => checkKnownToAll(spec, SINCE.v0_2)).not.toThrow();
  expect(() => checkKnownToAll({ hostname: "db" }, 0)).toThrow(/upgrade it first/);
  expect(() => checkKnownToAll({ hostname: "db" }, SINCE.v0_2)).not.toThrow();
});

test("a host's certificate is revoked before its node is removed", async () => {
  const { drive, nodes, written } = open(SINCE.v0_2);
  await nodes.remove("n2", false);
  expect(written).toEqual(["hostBarred", "nodeRemoved"]);
  expect(Object.keys(drive.cluster.state.barredHosts)).toEqual(["n2"]);
  expect(await nodes.markStolen("n2")).toEqual([]);
  await expect(nodes.markStolen("n9")).rejects.toMatchObject({ code: "not-found" });
});
