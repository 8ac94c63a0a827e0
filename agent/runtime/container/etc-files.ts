/**
 * Gives a container the files in /etc that programs expect of every machine, and that images made with 'docker
 * build' lack: /etc/hosts, /etc/hostname, /etc/machine-id and /etc/resolv.conf. They are ordinary files of the
 * writable layer, so they move with the container.
 */

import { createHash } from "node:crypto";
import { lstatSync, readdirSync, rmdirSync, type Stats, unlinkSync } from "node:fs";

import { RESOLVER_ADDRESS } from "../../../proto/contract/network.ts";
import type { ContainerRecord } from "../../model/record.ts";
import { rootIdOf } from "../../model/user-ids.ts";
import { getAttribute } from "../../native/files.ts";
import { fillInside, type FolderInside, folderInside, readInside } from "../../native/read-inside.ts";
import { OPAQUE_ATTRIBUTE } from "../layer/attributes.ts";
import { hostNameOf } from "./bundle.ts";

type Identity = Pick<ContainerRecord, "address" | "containerId" | "spec">;

/** Returns the content of each file by its name. It depends only on properties that never change. Pure. */
export function etcFiles({ address, containerId, spec }: Identity): ReadonlyMap<string, string> {
  const [ip = ""] = address.split("/");
  const hostName = hostNameOf(spec);
  const names = hostName === spec.name ? hostName : `${hostName} ${spec.name}`;
  const given = spec.sandbox?.nameServers ?? [];
  const servers = given.length === 0 && spec.networking !== undefined ? [RESOLVER_ADDRESS] : given;
  const resolver = servers.map((server) => `nameserver ${server}\n`).join("");
  const extra = (spec.sandbox?.extraHosts ?? []).map((entry) => entry.replace(/(.*)=(.*)/, "$2\t$1\n"));
  return new Map([
    ...(resolver === "" ? [] : [["resolv.conf", resolver] as const]),
    [
      "hosts",
      `127.0.0.1\tlocalhost\n::1\tlocalhost ip6-localhost ip6-loopback\n${ip}\t${names}\n${extra.join("")}`,
    ],
    ["hostname", `${hostName}\n`],
    [
      "machine-id",
      `${createHash("sha256").update(`machine-id ${containerId}`).digest("hex").slice(0, 32)}\n`,
    ],
  ]);
}

const LONGEST_BYTES = 1024 * 1024;

/** Appends the lines of an image's /etc/hosts that define a name missing from the container's own lines. Pure. */
function withOtherHosts(own: string, ofImage: string): string {
  const namesIn = (line: string): string[] => (line.split("#", 1)[0] ?? "").trim().split(/\s+/).slice(1);
  const known = new Set(own.split("\n").flatMap(namesIn));
  const others = ofImage.split("\n").filter((line) => namesIn(line).some((name) => !known.has(name)));
  return own + others.map((line) => `${line}\n`).join("");
}

/**
 * Writes those files that are missing or empty, and those that describe the machine on which the image was made.
 * It leaves a user's changes alone. A container without a sandbox keeps its image's files.
 *
 * @param rootfs the mounted root file system of a container that does not run yet
 * @param upper its writable layer
 */
export function fillEtc(rootfs: string, identity: Identity, upper = rootfs): void {
  const { spec } = identity;
  using written = folderInside(upper, "/etc");
  using seen = folderInside(rootfs, "/etc");
  const entry = (folder: FolderInside | undefined, name: string): Stats | undefined =>
    folder && lstatSync(`${folder.path}/${name}`, { throwIfNoEntry: false });
  for (const [name, own] of etcFiles(identity)) {
    const isImages =
      spec.sandbox !== undefined &&
      entry(written, name) === undefined &&
      entry(seen, name)?.isFile() === true;
    const ofImage = isImages ? readInside(rootfs, `/etc/${name}`, LONGEST_BYTES)?.toString() : undefined;
    const content = name === "hosts" ? withOtherHosts(own, ofImage ?? "") : own;
    fillInside(rootfs, "/etc", name, content, { owner: rootIdOf(spec), replaces: ofImage !== undefined });
  }
}

/**
 * Replaces the lines that Godwit wrote for an earlier container, in a layer that has outlived it or was copied from it.
 * Lines that were added below them stay, and so do files that were rewritten.
 *
 * @param given a folder that stays with the layer, and holds a copy of the lines that Godwit wrote
 */
export function takeOverEtc(rootfs: string, identity: Identity, given: string): void {
  const options = { owner: rootIdOf(identity.spec), replaces: true };
  for (const [name, own] of etcFiles(identity)) {
    const earlier = readInside(given, `/${name}`, LONGEST_BYTES)?.toString() ?? "";
    if (earlier === own) continue;
    const present = readInside(rootfs, `/etc/${name}`, LONGEST_BYTES)?.toString();
    if (earlier !== "" && present?.startsWith(earlier) === true)
      fillInside(rootfs, "/etc", name, own + present.slice(earlier.length), options);
    fillInside(given, "/", name, own, options);
  }
}

/**
 * Removes those files that nobody has changed from a writable layer that will be kept. They say nothing about
 * the container's work, and name the wrong container if another one gets the layer.
 */
export function removeUnchangedEtc(upper: string, identity: Identity): void {
  const etc = `${upper}/etc`;
  if (lstatSync(etc, { throwIfNoEntry: false })?.isDirectory() !== true) return;
  for (const [name, content] of etcFiles(identity)) {
    const path = `${etc}/${name}`;
    if (lstatSync(path, { throwIfNoEntry: false })?.isFile() !== true) continue;
    if (readInside(upper, `/etc/${name}`, content.length)?.toString() === content) unlinkSync(path);
  }
  // An empty /etc in the layer has no effect, unless it is marked as opaque and so hides the image's own
  // /etc.
  const replacesImages = getAttribute(Buffer.from(etc), OPAQUE_ATTRIBUTE) !== undefined;
  if (!replacesImages && readdirSync(etc).length === 0) rmdirSync(etc);
}
