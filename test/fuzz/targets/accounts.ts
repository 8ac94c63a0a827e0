/** Fuzzes users, groups and ACLs in an image's files. */

import { numbersOf, parseAcl } from "../../../shared/tar/posix-acl.ts";
import { readOciConfig } from "../../../services/api/image/oci-config.ts";
import { Shape } from "../../../services/api/image/json-shape.ts";
import { userIn } from "../../../agent/runtime/container/rootfs.ts";
import { holds, joinParts, partsOf, readOrRefuse, type Target } from "../target.ts";

const MOST = 0xffff_ffff;

export const target: Target = {
  check: (input) => {
    const [passwd = "", group = "", acl = "", user = ""] = partsOf(input).map((part) =>
      part.toString("latin1"),
    );
    const read = readOrRefuse(() => parseAcl(acl, numbersOf(passwd, group)));
    if (read !== undefined) holds(read.value.byteLength <= 65_536, "an ACL fits its attribute");
    const found = readOrRefuse(() => userIn({ passwd, group }, user));
    for (const id of found === undefined ? [] : [found.uid, found.gid, ...found.additionalGids])
      holds(Number.isInteger(id) && id >= 0 && id < MOST, "whom a process runs as is a number");
    readOrRefuse(() => readOciConfig(Shape.parse(input, "the image's configuration"), 1));
  },
  seeds: () => [
    joinParts([
      "root:x:0:0:root:/root:/bin/sh\napp:x:1000:1000::/:/bin/sh\n",
      "wheel:x:10:root,app\napp:x:1000:\n",
      "user::rw-,user:app:r--:1000,group::r--,mask::r--,other::---,default:user::rwx",
      "app:wheel",
    ]),
    joinParts(["a:x:1:2::/:\n", "", "u::rwx\ng:a:r-x\nm::r-x # text\n", "1:2"]),
    Buffer.from(
      JSON.stringify({
        architecture: "amd64",
        os: "linux",
        config: { Entrypoint: ["/bin/app"], Env: ["PATH=/bin"], User: "app", StopSignal: "SIGQUIT" },
        rootfs: { type: "layers", diff_ids: [`sha256:${"a".repeat(64)}`] },
      }),
    ),
  ],
};
