import { Command } from "commander";
import { expect, test } from "vitest";
import type { ContainerSpec } from "../../proto/gen/godwit/v1/spec.ts";
import { readManifest } from "../manifest/service.ts";
import { containerOptions, specFromFlags } from "./options.ts";

const specOf = (...flags: string[]): ContainerSpec => {
  const command = new Command();
  for (const option of containerOptions) command.addOption(option);
  return specFromFlags(command.parse(flags, { from: "user" }).opts());
};
const specOfFile = (...lines: string[]): ContainerSpec | undefined => {
  const text = ["name: web", "container:", "  image: redis", ...lines.map((line) => `  ${line}`)].join("\n");
  const { services, source } = readManifest("web.yaml", text);
  expect(source.problems).toEqual([]);
  return services[0]?.spec.template;
};

test.each([
  [
    ["-e", "A=b", "-e", "C=d", "--label", "tier=front"],
    ["env: {A: b, C: d}", "labels: {tier: front}"],
  ],
  [
    ["-w", "/srv", "-u", "1000", "--no-cures"],
    ["workdir: /srv", "user: 1000", "cures: false"],
  ],
  [
    ["--stop-grace", "1500ms", "--stop-signal", "SIGINT"],
    ["stopGrace: 1500ms", "stopSignal: SIGINT"],
  ],
  [
    ["--memory", "none", "--pids", "10", "--cpus", "0.5", "--disk", "1g", "--files", "none"],
    ["limits: {memory: none, pids: 10, cpus: 0.5, disk: 1g, files: none}"],
  ],
  [
    ["--log-size", "64m", "--restart", "never"],
    ["limits: {logSize: 64m}", "restart: never"],
  ],
  [
    ["--restart", "on-failure", "--restart-delay", "1s", "--restart-reset", "5m"],
    ["restart: {policy: on-failure, initial: 1s, resetAfter: 5m}"],
  ],
  [["--health-cmd", "ls /", "--health-retries", "2"], ["health: {command: ls /, retries: 2}"]],
  [
    ["--health-http", "80/up", "--health-interval", "5s"],
    ["health: {http: {port: 80, path: /up}, interval: 5s}"],
  ],
  [
    ["--migration", "cold", "--blackout-budget", "300ms"],
    ["migration: cold", "blackoutBudget: 300ms"],
  ],
  [
    [
      "--constraint",
      "zone!=a",
      "--affinity",
      "app=db",
      "--anti-affinity",
      "app=web",
      "--publish",
      "53:53/udp",
    ],
    ["constraints: [zone!=a]", "affinity: [app=db]", "antiAffinity: [app=web]", "publish: [53:53/udp]"],
  ],
  [
    ["--pack", "--project", "shop", "--priority", "-5"],
    ["strategy: pack", "project: shop", "priority: -5"],
  ],
  [
    ["--system", "--read-only", "--args", "--security-opt", "no-new-privileges", "--tmpfs", "/tmp:size=1m"],
    ["system: true", "readOnly: true", "keepEntrypoint: true", "noNewPrivileges: true", "tmpfs: [/tmp:1m]"],
  ],
  [
    ["--cap-add", "cap_kill", "--cap-drop", "all", "--ulimit", "core=-1", "--sysctl", "kernel.sem=1 2 3 4"],
    ["capAdd: [KILL]", "capDrop: [ALL]", "ulimits: [core=unlimited]", "sysctls: [kernel.sem=1 2 3 4]"],
  ],
  [
    ["--security-opt", "seccomp=unconfined", "--security-opt", "no-new-privileges"],
    ["seccompUnconfined: true", "noNewPrivileges: true"],
  ],
  [["--volume", "data:/a:ro,subpath=b/c/"], ["volumes: ['data:/a:subpath=b/c,ro']"]],
  [
    ["--route", "https://Bücher.org/a/,port=81,certificate=tls"],
    ["routes: ['xn--bcher-kva.org/a,certificate=tls,port=81']"],
  ],
  [["--isolated"], ["isolated: true"]],
  [["--verify-moves"], ["verifyMoves: true"]],
  [["--no-verify-moves"], ["verifyMoves: false"]],
  [["--sleep-after", "10m"], ["sleepAfter: 600s"]],
  [["--sleep-after", "0"], []],
  [["--hostname", "db.example.org"], ["hostname: db.example.org"]],
])("flags %j mean the same as keys %j", (flags, lines) => {
  const defaults = {
    image: "redis",
    preemption: "PREEMPTION_POLICY_UNSPECIFIED",
    failover: "FAILOVER_POLICY_AUTO",
  };
  expect({ ...specOf(...flags), ...defaults }).toEqual(specOfFile(...lines));
});

test.each([
  [["--spread", "--pack"], "give only one of --spread and --pack"],
  [
    ["--health-cmd", "ls", "--health-tcp", "80"],
    "give only one of --health-cmd, --health-tcp and --health-http",
  ],
  [["--health-retries", "2"], "no health check given; add --health-cmd, --health-tcp or --health-http"],
])("flags %j are refused", (flags, message) => {
  expect(() => specOf(...flags)).toThrow(message);
});
