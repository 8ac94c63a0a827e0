/**
 * Fits the AppArmor labels of a dump to this host. A host's profiles attach to programs by their paths, also inside
 * containers: Debian 13 has one for /usr/bin/busybox, and Debian 12 has none. CRIU asks for each label by name, and
 * cannot restore a thread whose profile is not loaded. Such a thread goes without, as if it had been started here.
 */

import { readText } from "../../../shared/linux/proc.ts";
import { changeDumpFiles } from "../../criu/dump-files/archive.ts";
import { edited } from "../../criu/dump-files/edited-message.ts";
import { CORE_MAGIC, imageEntries, imageOf } from "../../criu/dump-files/image-entries.ts";
import type { Image } from "./image.ts";

/** This file has a line "NAME (MODE)" for each profile. A host without AppArmor lacks it. */
const LOADED = "/sys/kernel/security/apparmor/profiles";
/** AppArmor joins stacked profiles in a label with this separator. */
const STACKED = "//&";
/** These fields lead from CRIU's core_entry to the label of its thread. */
const LABEL = [5, 10, 15];

/** Returns the names of the profiles that it has removed from the dump. */
export function dropMissingProfiles(imagesDir: string, { core }: Image): string[] {
  const missing = new Set<string>();
  const changes = new Map<string, (file: Buffer) => Buffer>();
  let loaded: ReadonlySet<string> | undefined;
  for (const [tid, [entry]] of core) {
    const label = entry?.thread?.credentials?.label;
    if (label === undefined) continue;
    loaded ??= new Set(readText(LOADED).split(/ \(\w+\)\n/));
    const profiles = new Set(label.split(STACKED));
    if (profiles.isSubsetOf(loaded)) continue;
    for (const name of profiles.difference(loaded)) missing.add(name);
    const kept = [...profiles.intersection(loaded)].join(STACKED);
    const relabel = (one: Uint8Array): Uint8Array => edited(one, LABEL, kept === "" ? [] : kept);
    changes.set(`core-${tid}.img`, (file) =>
      imageOf(CORE_MAGIC, imageEntries(file, CORE_MAGIC).map(relabel)),
    );
  }
  if (changes.size > 0) changeDumpFiles(imagesDir, changes);
  return [...missing];
}
