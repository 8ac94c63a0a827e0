import { expect, test } from "vitest";
import { ContainerSpec } from "../gen/godwit/v1/spec.ts";
import { unmountedVolumes } from "./image-volumes.ts";

test.each([
  [["/b/", "a", "//b/./c", "/b"], {}, ["/a", "/b"]],
  [["/data", "/database"], { volumes: [{ path: "/data" }] }, ["/database"]],
  [["/data"], { volumes: [{ path: "/data/inner" }] }, ["/data"]],
  [["/data"], { volumes: [{ path: "/" }] }, []],
  [["/var/cache", "/tmp"], { sandbox: { tmpfs: [{ path: "/var" }] } }, ["/tmp"]],
  [["/tmp", "/run", "/var/run/db", "/sys/fs/cgroup"], { sandbox: { system: true } }, []],
  [["['/a',", "'/b']", "/", "/my data"], {}, ["/my data"]],
])("of the VOLUMEs %j of a container with %j, its own files have %j", (volumes, spec, wanted) => {
  expect(unmountedVolumes(ContainerSpec.create(spec), { config: { volumes } })).toEqual(wanted);
});
