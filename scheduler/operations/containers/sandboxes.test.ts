import { expect, test } from "vitest";
import { ServiceSpec } from "../../../proto/gen/godwit/v1/service.ts";
import { ContainerSpec, type DeepPartial, Image, Sandbox } from "../../../proto/gen/godwit/v1/spec.ts";
import { resolveSpec } from "../../model/resolve-spec.ts";
import { Drive } from "../../testing/drive.ts";
import { ServiceOperations } from "../services/operations.ts";
import { contextOf } from "../../testing/operations-context.ts";
import { checkSandbox } from "../../../proto/settings/declared/sandbox.ts";

test.each<[DeepPartial<ContainerSpec>, string[], string[], boolean]>([
  [{}, ["/entry"], [], false],
  [{ command: ["-v"], keepEntrypoint: true }, ["/entry"], ["/entry", "-v"], false],
  [{ keepEntrypoint: true }, ["/entry"], [], false],
  [{}, ["/lib/systemd/systemd"], [], true],
  [{ command: ["/sbin/init"] }, ["/entry"], ["/sbin/init"], true],
  [{ command: ["sh"] }, ["/sbin/init"], ["sh"], false],
  [{ sandbox: { system: true } }, ["bash"], ["/sbin/init"], true],
])(
  "%j with the entrypoint %j has the command %j; system container: %s",
  (given, entrypoint, words, system) => {
    const spec = resolveSpec(
      ContainerSpec.fromPartial(given),
      Image.fromPartial({ config: { entrypoint } }),
      true,
    );
    expect(spec).toMatchObject({ command: words, keepEntrypoint: false, sandbox: { system } });
  },
);

test.each<[DeepPartial<Sandbox>, RegExp]>([
  [{ capAdd: ["ALL"] }, /unknown capability/],
  [{ capAdd: ["KILL"], capDrop: ["KILL"] }, /given twice/],
  [{ ulimits: [{ name: "rtprio" }] }, /unknown ulimit/],
  [{ ulimits: [{ name: "core", hard: 1 }] }, /above its hard limit/],
  [{ sysctls: [{ name: "kernel.core_pattern", value: "x" }] }, /cannot set the sysctl/],
  [{ sysctls: [{ name: "net/../kernel/panic", value: "1" }] }, /cannot set the sysctl/],
  [{ tmpfs: [{ path: "/" }] }, /absolute path/],
  [{ tmpfs: [{ path: "/a/../proc" }] }, /absolute path/],
  [{ tmpfs: [{ path: "/a]:/b" }] }, /absolute path/],
  [{ tmpfs: [{ path: "/proc/sys" }] }, /mounted already/],
  [{ devices: ["/dev/sda"] }, /cannot have the device/],
  [{ devices: ["/dev/fuse"] }, /may mount/],
  [{ system: true, init: true }, /init of its own/],
  [{ seccompUnconfined: true, system: true }, /needs its seccomp filter/],
  [{ seccompUnconfined: true, capAdd: ["SYS_PTRACE", "SYS_MODULE"] }, /with SYS_MODULE/],
])("the sandbox %j is refused", (sandbox, reason) => {
  expect(() => checkSandbox(ContainerSpec.fromPartial({ sandbox }))).toThrow(reason);
});

test.each<[DeepPartial<ContainerSpec>, RegExp]>([
  [{ sandbox: { seccompUnconfined: true } }, /needs its seccomp filter/],
  [{ sandbox: { capAdd: ["SYS_ADMIN"] }, volumes: [{ name: "v", path: "/v", subpath: "a" }] }, /may mount/],
])("%j is refused if the image makes it a system container", (given, reason) => {
  const image = Image.fromPartial({ config: { cmd: ["/sbin/init"] } });
  expect(() => resolveSpec(ContainerSpec.fromPartial(given), image, true)).toThrow(reason);
});

test("a service from before the upgrade gets a sandbox only when its containers are replaced anyway", async () => {
  const drive = new Drive("n1");
  const services = new ServiceOperations(contextOf(drive));
  const apply = async (template: DeepPartial<ContainerSpec>): Promise<unknown> => {
    const spec = ServiceSpec.fromPartial({
      name: "web",
      replicas: 1,
      template: { image: "redis", ...template },
    });
    const [plan] = await services.apply([{ spec }]);
    return [plan?.how, plan?.after.template?.sandbox !== undefined];
  };
  await apply({});
  // Nothing makes such a service any more.
  const { history = [], spec } = drive.cluster.state.services["web"] ?? {};
  for (const { template } of [spec ?? {}, ...history] as Partial<ServiceSpec>[])
    Object.assign(template ?? {}, { sandbox: undefined, networking: undefined });
  expect(await apply({})).toEqual([[], false]);
  expect(await apply({ labels: { a: "b" } })).toEqual([["in-place"], false]);
  expect(await apply({ env: { A: "b" } })).toEqual([["rolling"], true]);
  expect(await apply({ env: { A: "b" } })).toEqual([[], true]);
});
