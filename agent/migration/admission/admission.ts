/**
 * Compares a dump that another host has made with what a container of this host is given. CRIU restores
 * whatever a dump says, as root. Without this check, whoever is root on one host would be root on every host
 * to which one of their containers is moved.
 */

import { existsSync, lstatSync, readdirSync, readFileSync, writeFileSync } from "node:fs";

import { isBeyondKnownCriu } from "../../../proto/contract/criu-release.ts";
import { isIsolated } from "../../../proto/contract/isolation.ts";
import { GodwitError } from "../../../shared/error.ts";
import type { ContainerSpec } from "../../../proto/gen/godwit/v1/spec.ts";
import type { CheckpointDescription } from "../../../proto/gen/godwit/v1/stream.ts";
import { isGuest } from "../../model/guest.ts";
import { boundFilesOf } from "../../runtime/container/bound-files.ts";
import { BOOT_ID } from "../../runtime/container/bundle.ts";
import type { ContainerPaths } from "../../runtime/container/paths.ts";
import { lateMountsOf } from "../../runtime/container/provided-mounts.ts";
import { type FileFacts, fileFactsAt } from "../../native/files.ts";
import { readText } from "../../../shared/linux/proc.ts";
import { hardLimit } from "../../../shared/linux/process.ts";
import { dumpReader } from "../../criu/dump-files/archive.ts";
import { separateFamilies } from "../../criu/dump-files/separate-families.ts";
import { settingsIn } from "../../criu/settings/apply-settings.ts";
import { stagedPath } from "../../native/bind-mount.ts";
import { isOnStorage, storagePathsOf } from "../../volumes/shared-storage.ts";
import { askStorage } from "../../volumes/storage-process.ts";
import { checkImage } from "./check-image.ts";
import { adaptCovers } from "./covers.ts";
import { type HostRules, hostRules, labelIn, mountRule, type RuntimeConfig } from "./host-rules.ts";
import { type Image, isImageFile, readImage } from "./image.ts";
import { familiesToSeparate } from "./inheritance.ts";
import { checkDescription, checkSettings } from "./notes.ts";
import type { LookAt } from "./open-files.ts";
import { dropMissingProfiles } from "./profiles.ts";
import { refuse } from "../refusal.ts";
import { belongsToImage, isTmpfsArchive } from "./sent-files.ts";

export class Admission {
  readonly #paths: ContainerPaths;
  readonly #spec: ContainerSpec;
  #rules: HostRules;
  /**
   * Whether unknown fields are accepted. The releases of CRIU that Godwit knows ignore fields that later ones have
   * added, so a dump has no use for such fields, and they are refused. A later release writes them into every dump,
   * and without this exception its host would accept no container at all. `godwit status` names such hosts.
   */
  readonly #passesUnknown: boolean;
  readonly #storagePaths: readonly string[];

  private constructor(paths: ContainerPaths, rules: HostRules, passesUnknown: boolean, spec: ContainerSpec) {
    this.#spec = spec;
    this.#storagePaths = storagePathsOf(spec.volumes);
    this.#paths = paths;
    this.#rules = rules;
    this.#passesUnknown = passesUnknown;
  }

  /**
   * Derives the rules from the configuration that runc was given for this container on this host, and from
   * the process that it has started.
   *
   * @param labelledPid a process with the security module's label that containers start with
   * @param criuVersion version of the CRIU that will restore the container
   */
  static prepare(
    paths: ContainerPaths,
    labelledPid: number,
    criuVersion: string,
    spec: ContainerSpec,
  ): Admission {
    const config = JSON.parse(readFileSync(`${paths.bundle}/config.json`, "utf8")) as RuntimeConfig;
    const own = { nice: hardLimit("nice priority"), realtime: hardLimit("realtime priority") };
    const attributes = `/proc/${labelledPid}/attr`;
    const label = labelIn(readText(`${attributes}/apparmor/current`) || readText(`${attributes}/current`));
    const isStaged = config.linux.namespaces.some(({ type }) => type === "user");
    // The agent mounts the boot id itself, so runc's configuration lacks that mount.
    const source = isStaged ? stagedPath(paths, paths.bootId) : paths.bootId;
    const mounts = [
      ...config.mounts,
      ...lateMountsOf(spec, paths).map((mount) => ({ ...mount, type: "bind" })),
      { destination: BOOT_ID, type: "bind", source, options: ["ro"] },
    ];
    const rules = hostRules(
      { ...config, mounts },
      { ioUring: spec.noCures, isGuest: isGuest(spec), isIsolated: isIsolated(spec), label, limits: own },
    );
    return new Admission(paths, rules, isBeyondKnownCriu(criuVersion), spec);
  }

  /** Lists the mounts that this host provides. A masked file is covered with /dev/null. */
  get provided(): readonly { readonly path: string; readonly source: string }[] {
    return [...this.#rules.mounts].flatMap(([path, { source = "/dev/null", type }]) =>
      type === undefined ? [{ path, source }] : [],
    );
  }

  /**
   * Checks a complete dump. The container's files must be mounted, and nothing may have been restored yet. If
   * this host has to cover other paths in /proc than the source, lacks a profile of AppArmor, or if CRIU would let
   * a child inherit a wrong mapping, the dump is changed accordingly.
   *
   * @param networkKey name by which CRIU is given the container's network namespace
   * @throws GodwitError `refused`, with what was found
   */
  async admit(
    description: CheckpointDescription,
    networkKey: string,
  ): Promise<{ readonly droppedProfiles: readonly string[] }> {
    const { images } = this.#paths;
    const names = readdirSync(images);
    const image = await saying("this host rejects the dump", () => {
      checkDescription(description);
      return this.#check(names, networkKey);
    });
    separateFamilies(images, familiesToSeparate(image));
    // Such a container can unmount its /proc masks anyway. Its user namespace protects what they hide.
    if (!this.#rules.mayMount) this.#adaptCovers(names);
    // If this host labels its containers, the check has refused all other labels, so no profile can be missing.
    return { droppedProfiles: this.#rules.label === undefined ? dropMissingProfiles(images, image) : [] };
  }

  #adaptCovers(names: readonly string[]): void {
    const { images } = this.#paths;
    for (const name of names.filter((one) => one.startsWith("mountpoints-"))) {
      const adapted = adaptCovers(readFileSync(`${images}/${name}`), this.#rules, existsSync);
      if (adapted !== undefined) writeFileSync(`${images}/${name}`, adapted, { mode: 0o600 });
    }
  }

  /**
   * Checks whether other hosts would accept a container that runs here, by a dump that was just made.
   *
   * @param names files that would be sent
   * @throws GodwitError `refused`, with what they would find
   */
  async foresee(names: readonly string[], networkKey: string): Promise<void> {
    await saying("other hosts would reject its dump", () =>
      this.#check(names.filter(belongsToImage), networkKey),
    );
  }

  /** Adds the mounts of secrets, whose paths and files are known only when the container's files have arrived. */
  #allowBoundFiles(): void {
    const mounts = new Map(this.#rules.mounts);
    for (const file of boundFilesOf(this.#spec, this.#paths)) {
      // Others can put links into shared storage at any time, so no mount may be inside it.
      if (isOnStorage(file.destination, this.#spec.volumes)) continue;
      // CRIU would follow a link, and mount a file of this host.
      if (lstatSync(file.source, { throwIfNoEntry: false })?.isFile() !== true)
        refuse(`the source of '${file.destination}' is not a regular file`);
      mounts.set(file.destination, mountRule({ ...file, type: "bind" }));
    }
    this.#rules = { ...this.#rules, mounts };
  }

  async #check(names: readonly string[], networkKey: string): Promise<Image> {
    this.#allowBoundFiles();
    const { images } = this.#paths;
    const archive = names.find(isTmpfsArchive);
    if (archive !== undefined && !this.#rules.mayMount) refuse(`unexpected file '${archive}'`);
    checkSettings(settingsIn(images));
    const { archived, read } = dumpReader(images);
    const files = new Set(names);
    const twice = archived.find((name) => files.has(name));
    if (twice !== undefined) refuse(`'${twice}' is both a file and a part of the archive`);
    // Archived TCP streams are not checked: their data goes only into the container's sockets.
    const threads = archived.filter((name) => name.startsWith("core-"));
    const image = readImage([...names.filter(isImageFile), ...threads], read, this.#passesUnknown);
    const check = (lookOnStorage: LookAt): void =>
      checkImage(image, this.#rules, {
        networkKey,
        lookAt: (path) => this.#lookAt(path, false, lookOnStorage),
        lookBelow: (path) => this.#lookAt(path, true, lookOnStorage),
      });
    // The first pass only collects the paths on shared storage, which another process has to look up.
    const asked = new Set<string>();
    check((place) => void asked.add(place));
    if (asked.size === 0) return image;
    const answers = await askStorage("facts", [...asked]);
    const facts = new Map([...asked].map((place, at) => [place, answers[at] ?? undefined]));
    check((place) => facts.get(place));
    return image;
  }

  /** @param isMountPoint whether to look beneath a mount at this path instead of into it */
  #lookAt(path: string, isMountPoint: boolean, lookOnStorage: LookAt): FileFacts | undefined {
    let [place, look]: [string, LookAt] = [`${this.#paths.rootfs}${path}`, fileFactsAt];
    // Parents come first, so the innermost mount wins.
    for (const [mount, { source }] of this.#rules.mounts)
      if (source !== undefined && (path.startsWith(`${mount}/`) || (path === mount && !isMountPoint))) {
        place = `${source}${path.slice(mount.length)}`;
        look = this.#storagePaths.includes(mount) ? lookOnStorage : fileFactsAt;
      }
    return look(place);
  }
}

async function saying<T>(what: string, act: () => Promise<T>): Promise<T> {
  try {
    return await act();
  } catch (error) {
    const { code, message } = GodwitError.from(error);
    throw code === "refused" ? new GodwitError(code, `${what}: ${message}`, { cause: error }) : error;
  }
}
