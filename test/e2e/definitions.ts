/** Gives a cluster a definition of each kind, and checks that another cluster has got them back with their data. */

import { expect } from "vitest";

/** Runs a shell script in which `godwit` talks to the cluster, and returns its output. */
type Shell = (script: string) => Promise<string>;

export const SECRET = "only-the-replicas-know";
const SERVICES = `name: store
replicas: 2
update: {monitor: 0s}
container:
  image: redis
  command: [sleep, "9999"]
  stopSignal: KILL
  project: shop
  networks: [back]
  secrets: [key]
  configs: [motd]
  volumes: [data:/data:size=100m]
---
name: idle
replicas: 0
container: {image: redis}`;
const withServices = (verb: string, rest = ""): string =>
  `godwit ${verb} - <<'END' ${rest}\n${SERVICES}\nEND`;
const JOB = `application: seed
jobs:
  once: {container: {image: redis, command: [echo]}}`;
const REPLICAS = ["store-1", "store-2"];

export async function define(sh: Shell): Promise<void> {
  await sh(`godwit project set shop --containers 5
    godwit protect shop --copies 1
    godwit network create back --project shop --range 10.1.0.0/24
    printf ${SECRET} | godwit secret set --project shop key
    printf hello | godwit config set --project shop motd
    ${withServices("apply")}
    printf newer | godwit config set --project shop motd
    godwit apply - <<'END'\n${JOB}\nEND`);
  for (const name of REPLICAS)
    await sh(
      `godwit exec ${name} -- sh -c 'echo ${name} | tee /data/mine /own'; godwit backup create ${name}`,
    );
}

/** @param said the output of `backup restore --all` */
export async function expectDefined(sh: Shell, said: string): Promise<void> {
  const things = [
    "project shop",
    "network back",
    "config shop/motd",
    "secret shop/key",
    "service idle",
    "service store",
    "job once.seed",
    "application seed.seed",
    "protection shop",
  ];
  const withOutcome = (output: string, outcome: string) =>
    [...output.matchAll(new RegExp(`^(.*) ${outcome}`, "gm"))].map(([, thing]) => thing);
  expect(withOutcome(said, "restored from the definitions")).toEqual(things);
  expect(said).not.toContain(SECRET);
  for (const name of REPLICAS)
    expect(await sh(`godwit exec ${name} -- cat /data/mine /own /run/configs/motd /run/secrets/key`)).toBe(
      `${name}\n${name}\nhello${SECRET}`,
    );
  expect(await sh("godwit project ls")).toMatch(/^shop .*2 ?(of|\/) ?5/m);
  expect(JSON.parse(await sh("godwit job ls -o json"))).toMatchObject([{ succeeded: true, lastRun: null }]);
  // The replicas have the config of their revision, so the newer one is the only change.
  expect(await sh("godwit config cat --project shop motd")).toBe("newer");
  expect(await sh(withServices("diff", "|| true"))).toBe(
    "~ store: containers replaced\n    ~ container.configs.motd.version: 2 → 1\n= idle: no change\n",
  );
  expect(withOutcome(await sh("godwit backup restore --all"), "left alone: it exists$")).toEqual(things);
}
