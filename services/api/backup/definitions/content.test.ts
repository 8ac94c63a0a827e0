import { expect, test } from "vitest";
import { BackupInfo } from "../../../../proto/gen/godwit/v1/backup.ts";
import { Definitions, SavedService } from "../../../../proto/gen/godwit/v1/definitions.ts";
import { State } from "../../../../proto/gen/godwit/v1/log.ts";
import { byPrecedence, definitionsOf, merged, replicaNames, serviceInName } from "./content.ts";
import { backupsByReplica, emptiestNode, replicaBackups } from "./replicas.ts";

test("a replica's name says its service", () => {
  const names = ["web-1", "a-b-20.shop", "web", "web-0", "web-1x", "web.shop-1"];
  expect(names.map(serviceInName)).toEqual(["web", "a-b.shop", undefined, undefined, undefined, undefined]);
  expect(replicaNames("web.shop", 2, (name) => name === "web-2.shop")).toEqual(["web-1.shop", "web-3.shop"]);
});

test("only a change of the definitions changes what is stored", () => {
  const template = { volumes: [{ name: "data", path: "/data" }] };
  const stateWith = (next: number) =>
    State.fromPartial({
      networks: { back: { name: "back", next } },
      services: { db: { spec: { name: "db", template }, version: next }, old: { removing: true } },
      containers: {
        [next]: { service: "db", spec: { ...template, name: "db-1" } },
        b: { spec: { name: "db-7" } },
      },
      volumes: { "db-1-data": { id: "v1" } },
    });
  expect(definitionsOf(stateWith(1))).toEqual(definitionsOf(stateWith(2)));
  expect(definitionsOf(stateWith(1)).services).toMatchObject([{ namesakes: ["db-7"], volumeIds: ["v1"] }]);
});

test("a new cluster's definitions hide those of the lost one only once it has taken them over", () => {
  const stored = (series: string, takenAtMs: number, projects: Record<string, number>) => ({
    ...{ series, takenAtMs, own: series === "new" },
    definitions: Definitions.fromPartial({
      projects: Object.entries(projects).map(([name, containers]) => ({ name, containers })),
    }),
  });
  const all = [stored("lost", 1, { gone: 1 }), stored("lost", 2, { a: 2, b: 2 }), stored("new", 3, { a: 3 })];
  const restored = (takenOver: string[], takenOverAtMs: number) =>
    merged(
      byPrecedence(all, { takenOver, takenOverAtMs }).flatMap((group) => group.slice(0, 1)),
    ).projects.map(({ name, saved }) => `${name}${saved.containers}`);
  expect(restored([], 0)).toEqual(["a2", "b2"]);
  expect(restored(["lost"], 4)).toEqual(["a2", "b2"]);
  expect(restored(["lost"], 3)).toEqual(["a3", "b2"]);
});

const backup = (container: string, takenAtMs: number, identity = "", damage = ""): BackupInfo =>
  BackupInfo.fromPartial({ id: `${container}@${takenAtMs}`, container, takenAtMs, identity, damage });

test("a replica gets the newest good backup of the volumes that the service had", () => {
  const saved = SavedService.fromPartial({ spec: { name: "db" }, namesakes: ["db-7"], volumeIds: ["v1"] });
  const backups = [
    ...[backup("db-1", 1, "v1.0.0"), backup("db-1", 2, "v1.1.0"), backup("db-1", 3, "v1.1.0", "broken")],
    ...[backup("db-1", 4, "empty.0.0"), backup("db-2", 5), backup("db-7", 6), backup("db-1.shop", 7)],
  ];
  expect(replicaBackups(backups, saved).map(({ id }) => id)).toEqual(["db-1@2", "db-2@5"]);
});

test("only replicas without volumes get the backups of other names", () => {
  const backups = [backup("web-1", 1), backup("web-2", 5), backup("web-4", 6)];
  const given = (hasVolumes: boolean) =>
    [...backupsByReplica(["web-1", "web-2"], backups, hasVolumes)].map(([name, { id }]) => `${name} ${id}`);
  expect(given(false)).toEqual(["web-1 web-4@6", "web-2 web-2@5"]);
  expect(given(true)).toEqual(["web-1 web-1@1", "web-2 web-2@5", "web-4 web-4@6"]);
});

test("the volumes of replicas are spread as the service asks", () => {
  const zones: Record<string, string> = { a1: "a", a2: "a", b1: "b" };
  const placeOf = (node: string, label: string) => (label === "" ? node : zones[node]);
  const fill = (spread: { label: string }[]): string[] => {
    const used: string[] = [];
    while (used.length < 4) used.push(emptiestNode(["x", "a1", "a2", "b1"], used, spread, placeOf) ?? "");
    return used;
  };
  expect(fill([])).toEqual(["x", "a1", "a2", "b1"]);
  expect(fill([{ label: "zone" }])).toEqual(["a1", "b1", "a2", "b1"]);
});
