/** Provokes each fault that Godwit corrects in CRIU, by dumping and restoring a program on this host alone. It takes a few seconds. */

import {
  closeSync,
  existsSync,
  fchownSync,
  mkdirSync,
  openSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";

import { GodwitError, messageOf } from "../../../shared/error.ts";
import { readLink, readText } from "../../../shared/linux/proc.ts";
import { findOwnProgram } from "../../../shared/programs/installed.ts";
import { belongsToImage } from "../admission/sent-files.ts";
import { listDumpFiles } from "../files/dump-folder.ts";
import { dropPages } from "../rehearsal/drop-pages.ts";
import { addEmptyParents } from "../target/criu-lists.ts";
import { makeMemfd } from "../../native/memfd.ts";
import { disownMutexes } from "../../native/robust-list.ts";
import { openStreamPair, shutdownSocket } from "../../native/sockets.ts";
import { shareDump } from "../../runtime/container/staging.ts";
import { type ChangeName, type Correction, SHORTCUTS } from "../../criu/changes.ts";
import { CriuSession } from "../../criu/criu-session.ts";
import { criuVersion, dump, type DumpInputs, restore } from "../../criu/criu.ts";
import { withFilledMemfds } from "../../criu/dump-files/filled-segments.ts";
import { restoreHiddenCode } from "../../criu/dump-files/hidden-code.ts";
import { noteOtherNames } from "../../criu/dump-files/other-names.ts";
import { makeParentImage } from "../../criu/dump-files/parent-image.ts";
import { findUnsettled } from "../../criu/forking.ts";
import { Paused } from "../../criu/paused.ts";
import type { Entry } from "../../criu/plan.ts";
import { reported } from "../../criu/report.ts";
import { completePlan } from "../../criu/restore-plan.ts";
import { noteSystemV } from "../../criu/system-v.ts";
import { settingsIn } from "../../criu/settings/apply-settings.ts";
import { keepSettings } from "../../criu/settings/read-settings.ts";
import { SocketSettings } from "../../criu/settings/socket-settings.ts";
import { Specimen } from "./specimen.ts";

export interface SelfTestOptions {
  /** A correction to turn off, to prove that the self-test fails without it. */
  readonly disabled?: Correction;
  /** Restricts the holder (agent/c/holder) to this kind of state, if it knows a kind of that name. */
  readonly only?: string;
}

/** Returns why this CRIU has failed, or undefined. */
export async function selfTest(
  criuPath: string,
  { disabled, only }: SelfTestOptions = {},
): Promise<string | undefined> {
  const hasGuests = existsSync("/dev/userfaultfd") && existsSync("/proc/self/ns/user");
  try {
    for (const isGuest of hasGuests ? [false, true] : [false]) {
      await using stack = new AsyncDisposableStack();
      const specimen = await Specimen.start(isGuest, only, stack);
      await new Trial(criuPath, [...SHORTCUTS, ...(disabled ? [disabled] : [])], specimen, stack).run();
    }
    return undefined;
  } catch (thrown) {
    const error: unknown = thrown instanceof SuppressedError ? thrown.suppressed : thrown;
    return messageOf(error instanceof Error ? (error.cause ?? error) : error);
  }
}

function demand(isSo: boolean, otherwise: string): void {
  if (!isSo) throw new GodwitError("internal", otherwise);
}

const nothing = (): Promise<void> => Promise.resolve();
const PAGE_BYTES = 4096;

class Trial {
  readonly #criuPath: string;
  readonly #without: readonly ChangeName[];
  readonly #it: Specimen;
  readonly #stack: AsyncDisposableStack;
  readonly #images: string;
  readonly #notes: string[] = [];
  readonly #memfds: number[] = [];

  constructor(
    criuPath: string,
    without: readonly ChangeName[],
    specimen: Specimen,
    stack: AsyncDisposableStack,
  ) {
    this.#criuPath = criuPath;
    this.#without = without;
    this.#it = specimen;
    this.#stack = stack;
    this.#images = `${specimen.folder}/dump`;
  }

  async run(): Promise<void> {
    await this.#dumpWithoutMemory();
    await this.#dumpWhole();
    await this.#it.end();
    this.#prepareDump();
    await this.#restore(false);
    await this.#it.ended();
    await this.#restore(true);
    process.kill(this.#it.initPid, "SIGUSR2");
    await this.#it.says("checked");
  }

  async #dump(imagesDir: string, inherit: number[], moments: Partial<DumpInputs>): Promise<void> {
    const { initPid, root } = this.#it;
    const without: ChangeName[] = [...this.#without, ...(inherit.length === 0 ? ["tracking" as const] : [])];
    const plan = { imagesDir, without, entries: [{ kind: "dump", text: `/proc/${initPid}/root` }] } as const;
    await using session = await CriuSession.start({ criuPath: this.#criuPath, inherit, plan });
    const { ino } = statSync(`${root}/second`, { bigint: true, throwIfNoEntry: false }) ?? { ino: 0n };
    noteOtherNames(imagesDir, { names: [{ inode: ino, link: "/first (deleted)", path: "/second" }] });
    await dump({
      ...{
        initPid,
        rootfs: root,
        imagesDir,
        session,
        externalMounts: [],
        netnsInode: statSync(this.#it.namespace("net")).ino,
      },
      ...{ onBegun: nothing, onNetworkLock: nothing, onDumped: nothing, ...moments },
    });
  }

  /** The program goes on afterwards, as after a checkpoint. */
  async #dumpWithoutMemory(): Promise<void> {
    const folder = `${this.#it.folder}/rehearsal`;
    mkdirSync(folder);
    makeParentImage(folder);
    const [ours, theirs] = openStreamPair(2 ** 20);
    for (const end of [ours, theirs]) this.#stack.adopt(end, closeSync);
    const dropping = dropPages(ours, await criuVersion(this.#criuPath)).catch(() => ({
      sent: 1,
      leftOut: 0,
    }));
    try {
      await this.#dump(folder, [theirs], { pageSocketIndex: 0 });
    } finally {
      shutdownSocket(ours);
      await dropping;
    }
    const { leftOut, sent } = await dropping;
    demand(leftOut > sent, "CRIU sends the memory that it was told to leave out");
  }

  async #dumpWhole(): Promise<void> {
    const { initPid } = this.#it;
    const pids = this.#it.pids();
    mkdirSync(this.#images);
    await using sockets = new SocketSettings(findOwnProgram("sockets") ?? "", this.#images, {
      initPid,
      pids: () => pids,
    });
    await Array.fromAsync(sockets.turns());
    await this.#dump(this.#images, [], {
      onNetworkLock: async () => {
        await keepSettings(this.#images, pids, findUnsettled(initPid).exitCodes, undefined);
        await sockets.save();
        this.#notes.push(...noteSystemV(initPid, pids));
      },
    });
    this.#notes.push(...reported(this.#images, "note"));
    disownMutexes(pids);
  }

  /** Does to the dump what the two hosts of a move would do. */
  #prepareDump(): void {
    const images = this.#images;
    restoreHiddenCode(images);
    for (const name of listDumpFiles(images))
      if (!/^page(s|map)-/.test(name) && !belongsToImage(name)) rmSync(`${images}/${name}`);
    addEmptyParents(images);
    const inode = Number(readText(`${this.#it.root}/filled`));
    if (inode > 0) {
      const descriptor = this.#stack.adopt(makeMemfd(Buffer.from("filled"), false), closeSync);
      writeFileSync(descriptor, Buffer.alloc(PAGE_BYTES, "f"));
      fchownSync(descriptor, this.#it.rootId, this.#it.rootId);
      const filled = new Map([[inode, { descriptor, sizeBytes: PAGE_BYTES }]]);
      writeFileSync(`${images}/memfd.img`, withFilledMemfds(readFileSync(`${images}/memfd.img`), filled));
      this.#memfds.push(descriptor);
    }
  }

  async #startRestore(): Promise<CriuSession> {
    const { rootId } = this.#it;
    const lent = [this.#it.namespace("net"), ...(rootId === 0 ? [] : ["/dev/userfaultfd"])];
    const guest: Entry[] =
      rootId === 0
        ? []
        : [{ kind: "guest", text: this.#it.namespace("user"), faultDevice: CriuSession.inheritedAs(1) }];
    return await CriuSession.start({
      criuPath: this.#criuPath,
      inherit: lent.map((path) => this.#stack.adopt(openSync(path, "r"), closeSync)),
      plan: {
        imagesDir: this.#images,
        without: this.#without,
        entries: [{ kind: "restore", rootId, text: this.#it.namespace("net") }, ...guest],
      },
    });
  }

  /** If `mayRun` is false, CRIU is killed just before the restored program would run. */
  async #restore(mayRun: boolean): Promise<void> {
    const it = this.#it;
    await using session = await this.#startRestore();
    completePlan(this.#images, settingsIn(this.#images), this.#notes, { memfds: this.#memfds });
    if (it.rootId !== 0) await shareDump(this.#images, it.rootId);
    await using criu = new Paused<"forked" | "ready" | "resuming">((pause) =>
      restore({
        ...{
          rootfs: it.root,
          imagesDir: this.#images,
          session,
          netnsIndex: 0,
          externalMounts: [],
          inheritedPipes: [],
        },
        ...{
          lazy: false,
          closesConnections: false,
          work: () => 1,
          onRestored: nothing,
          onFinishing: () => undefined,
        },
        onInit: (pid) => ((it.initPid = pid), pause("forked")),
        onReady: () => pause("ready"),
        onResuming: () => pause("resuming"),
      }),
    );
    await criu.until("forked");
    demand(
      !/^THP_enabled:\t1/m.test(readText(`/proc/${it.initPid}/status`)),
      "memory would be restored in huge pages",
    );
    await criu.until("ready");
    demand(
      readLink(`/proc/${it.initPid}/ns/cgroup`) !== readLink("/proc/self/ns/cgroup"),
      "the copy sees the host's cgroups",
    );
    if (!mayRun) return void process.kill(session.pid, "SIGKILL");
    await criu.until("resuming");
    for (const pid of it.pids())
      if (readText(`/proc/${pid}/comm`) === "ends early\n") process.kill(pid, "SIGKILL");
    await criu.end();
  }
}
