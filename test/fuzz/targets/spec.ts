/** Fuzzes containers, services, images and settings that any client of the API may request. */

import { BalanceSettings, ContainerSpec, Image } from "../../../proto/gen/godwit/v1/spec.ts";
import { ServiceSpec } from "../../../proto/gen/godwit/v1/service.ts";
import { environmentOf } from "../../../agent/runtime/container/bundle.ts";
import { balanceFault, DEFAULT_BALANCE } from "../../../scheduler/model/balance-settings.ts";
import { checkServiceSpec } from "../../../scheduler/model/service-check.ts";
import { checkImage, checkSpec } from "../../../scheduler/model/spec-check.ts";
import { sampleImage, sampleSpec } from "../../../scheduler/testing/sample.ts";
import { holds, readOrRefuse, sameText, type Target } from "../target.ts";

interface Message<T> {
  decode(bytes: Uint8Array): T;
  encode(message: T): { finish(): Uint8Array };
}

function decoded<T>(message: Message<T>, bytes: Uint8Array): T | undefined {
  try {
    return message.decode(bytes);
  } catch {
    return undefined; // gRPC refuses it as well
  }
}

/** Checks that an accepted message can be stored in the log and read again. */
function checkKept<T>(message: Message<T>, bytes: Uint8Array, check: (value: T) => void): T | undefined {
  const value = decoded(message, bytes);
  if (value === undefined) return undefined;
  const isGood = readOrRefuse(() => {
    check(value);
    return true;
  });
  if (isGood !== true) return undefined;
  const again = message.decode(message.encode(value).finish());
  sameText(again, value, "what is accepted is stored as it is");
  return value;
}

export const target: Target = {
  check: (input) => {
    const spec = checkKept(ContainerSpec, input, checkSpec);
    if (spec !== undefined)
      for (const variable of environmentOf(spec, { ...sampleConfig }))
        holds(!variable.includes("\0") && variable.indexOf("=") > 0, "a variable has a name and no NUL");
    checkKept(ServiceSpec, input, checkServiceSpec);
    checkKept(Image, input, checkImage);
    const settings = decoded(BalanceSettings, input);
    if (settings !== undefined) balanceFault(settings);
  },
  seeds: () => {
    const spec = sampleSpec("web", {
      command: ["nginx", "-g", "daemon off;"],
      env: { MODE: "a" },
      labels: { app: "web" },
      constraints: [{ key: "zone", value: "a", unequal: false }],
      ports: [{ hostPort: 80, containerPort: 80, protocol: "tcp" }],
      limits: { memoryBytes: 2 ** 28, cpuMillis: 500, pids: 9, diskBytes: 0 },
      health: {
        probe: { $case: "http", value: { port: 80, path: "/" } },
        intervalMs: 1_000,
        timeoutMs: 0,
        retries: 3,
        startPeriodMs: 0,
      },
    });
    const service = ServiceSpec.fromPartial({
      name: "web",
      replicas: 2,
      template: { ...spec, name: "" },
      spread: [{ label: "zone", maxSkew: 1 }],
    });
    return [
      ContainerSpec.encode(spec).finish(),
      ServiceSpec.encode(service).finish(),
      Image.encode(sampleImage()).finish(),
      BalanceSettings.encode({ ...DEFAULT_BALANCE, windows: ["Mon-Fri 22:00-06:00"] }).finish(),
    ];
  },
};
const sampleConfig = {
  entrypoint: [],
  cmd: [],
  env: ["A=b"],
  workingDir: "",
  user: "",
  stopSignal: "",
  volumes: [],
  exposedPorts: [],
  health: undefined,
};
