/** A small container for the self-test, which needs nothing of a cluster: the holder (agent/c/holder) in namespaces of its own. */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { copyFileSync, mkdtempSync, writeFileSync } from "node:fs";
import { setTimeout as delay } from "node:timers/promises";

import { GodwitError } from "../../../shared/error.ts";
import { innerId, listFolder, readLink, readText } from "../../../shared/linux/proc.ts";
import { mount } from "../../../shared/linux/process.ts";
import { mustRun } from "../../../shared/programs/command.ts";
import { GUEST_IDS, GUEST_ROOT } from "../../model/guest.ts";
import { toolsFolder } from "../../../shared/programs/installed.ts";
import { unmountAndRemove } from "../../native/remove-tree.ts";

const PATIENCE_MS = 60_000;
const FURNISH = `cd "$0"; mkdir -p root/dev/pts root/proc root/work; mknod -m 666 root/dev/null c 1 3; mknod -m 666 root/dev/tty c 5 0
  ln -s pts/ptmx root/dev/ptmx; : >root/out; chmod 777 root/out root/work; chmod 755 root root/dev; chown -R "$1:$1" root
  mount --bind root root; mount --make-private root`;

export class Specimen {
  /** Its dumps go into folders beside its root. */
  readonly folder: string;
  readonly rootId: number;
  /** The first process of the present copy. */
  initPid = 0;
  /** A process that keeps its user and network namespaces. */
  #keeper = 0;

  private constructor(folder: string, isGuest: boolean) {
    this.folder = folder;
    this.rootId = isGuest ? GUEST_ROOT : 0;
  }

  /** @param kinds what the holder holds; all that it knows by default */
  static async start(
    isGuest: boolean,
    kinds: string | undefined,
    stack: AsyncDisposableStack,
  ): Promise<Specimen> {
    const it = new Specimen(stack.adopt(mkdtempSync("/run/godwit-self-test-"), unmountAndRemove), isGuest);
    mount("godwit-self-test", it.folder, "tmpfs", 0, "mode=0711");
    await mustRun("sh", ["-ec", FURNISH, it.folder, String(it.rootId)]);
    copyFileSync(`${toolsFolder()}/bin/godwit-holder`, `${it.root}/holder`);

    const kept = ["--net", ...(isGuest ? ["--user"] : [])];
    const keeper = stack.use(spawn("unshare", [...kept, "sh", "-c", "echo; exec cat"], { cwd: "/" }));
    await once(keeper.stdout, "data", { signal: AbortSignal.timeout(PATIENCE_MS) });
    it.#keeper = keeper.pid ?? 0;
    for (const map of isGuest ? ["uid_map", "gid_map"] : [])
      writeFileSync(`/proc/${it.#keeper}/${map}`, `0 ${GUEST_ROOT} ${GUEST_IDS}\n`);

    stack.defer(() => it.end());
    const own = ["unshare", "--pid", "--fork", "--mount", "--ipc", "--uts", "--cgroup"];
    const holder = [
      `${it.root}/holder`,
      `--enter=${it.root}`,
      "--all",
      ...(kinds === undefined ? [] : [`--only=${kinds}`]),
    ];
    const parent = spawn("nsenter", [`--target=${it.#keeper}`, ...kept, ...own, ...holder], {
      cwd: "/",
      stdio: "ignore",
    });
    await once(parent, "spawn");
    await it.says("ready");
    it.initPid = parseInt(readText(`/proc/${parent.pid}/task/${parent.pid}/children`), 10);
    return it;
  }

  get root(): string {
    return `${this.folder}/root`;
  }

  namespace(name: "net" | "user"): string {
    return `/proc/${this.#keeper}/ns/${name}`;
  }

  /** Returns the processes of all copies that have not ended. */
  pids(): number[] {
    const [network, own] = [readLink(this.namespace("net")), readLink("/proc/self/ns/pid")];
    const isInside = (pid: number): boolean =>
      readLink(`/proc/${pid}/ns/net`) === network && readLink(`/proc/${pid}/ns/pid`) !== own;
    return network === ""
      ? []
      : listFolder("/proc")
          .map(Number)
          .filter((pid) => pid > 0 && isInside(pid));
  }

  /** Waits for a line of the holder's output with this prefix. Throws the first error that the holder reports. */
  async says(start: string): Promise<void> {
    const said = (): string => readText(`${this.root}/out`);
    await until(
      () => new RegExp(`^(${start}|WRONG)`, "m").test(said()),
      `the holder has not said '${start}'`,
    );
    const complaint = /^WRONG (.*)/m.exec(said())?.[1];
    if (complaint !== undefined) throw new GodwitError("internal", complaint);
  }

  ended(): Promise<void> {
    return until(() => this.pids().length === 0, "a copy goes on running");
  }

  async end(): Promise<void> {
    // Kill only the init process. The kernel then kills the others at once, so none of them sees another one die.
    for (const pid of this.pids()) if (innerId(pid, pid) === 1) process.kill(pid, "SIGKILL");
    await this.ended();
  }
}

async function until(isSo: () => boolean, otherwise: string): Promise<void> {
  for (const deadlineMs = performance.now() + PATIENCE_MS; !isSo(); await delay(20))
    if (performance.now() > deadlineMs) throw new GodwitError("deadline", otherwise);
}
