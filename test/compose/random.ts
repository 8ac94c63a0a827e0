/** Makes up scripts. The same seed gives the same script, because Docker's answers to it are recorded. */

import { hash } from "node:crypto";

import type { Mapping, Step } from "./script.ts";

const STEPS = 4;
const MOUNTS = [
  "data:/m/data",
  "./site:/m/site",
  "./conf:/m/conf:ro",
  "./state:/m/state",
  "./settings:/m/settings:ro",
  "/m/anonymous",
  "./theme:/store/theme",
];
const FILES =
  "mkdir site conf theme; for f in site/a conf/a theme/a state settings; do echo first >$f; done; chmod 600 state";

export function randomScript(seed: number): Step[] {
  let draws = 0;
  const pick = <T>(list: readonly T[]): T =>
    list[hash("sha256", `${seed} ${draws++}`, "buffer").readUInt32BE() % list.length] as T;
  const service = (): Mapping => ({
    image: pick(["plain", "store"]),
    restart: pick(["no", "always", "on-failure"]),
    volumes: [...new Set([pick(MOUNTS), pick(MOUNTS)])],
  });
  const names = pick([["a"], ["a"], ["a", "b"]]);
  const steps: Step[] = [{ here: FILES, up: Object.fromEntries(names.map((name) => [name, service()])) }];
  for (let at = 1; at <= STEPS; at += 1) {
    const name = pick(names);
    const edit = pick([
      `echo v${at} >$f/a`,
      "rm -f $f/a",
      `mkdir $f/d${at}; echo new >$f/d${at}/b`,
      "chmod -R go-r $f/d* $f/a || true",
    ]);
    const step = pick<Step>([
      { up: {} },
      { up: { [name]: { environment: { V: `v${at}` } } } },
      { up: { [name]: { scale: pick([1, 2]) } } },
      { here: `for f in site conf theme; do ${edit}; done`, up: {} },
      { here: `echo v${at} >settings; f=site; ${edit}`, up: {} },
      { rename: [name, `r${at}`], up: {}, prune: true },
      { restart: name },
      { stop: name, ...pick([{}, { up: {} }]) },
      { crash: name, ...pick([{}, { up: {} }]) },
      { down: true, up: {} },
      names.length > 1 ? { up: { [name]: null }, prune: true } : { up: { [`n${at}`]: service() } },
    ]);
    if (step.prune) names.splice(names.indexOf(name), 1, ...(step.rename?.slice(1) ?? []));
    if (step.up?.[`n${at}`] !== undefined) names.push(`n${at}`);
    const write = `for p in /m/* /store /store/theme; do [ -d $p ] && echo w >$p/w${at}; [ -f $p ] && echo w${at} >>$p; done; true`;
    steps.push({ inside: { [name]: write }, ...step });
  }
  return steps;
}
