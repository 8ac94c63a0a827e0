/** Compares a volume with its source on this machine, and says what stands in the way of the edits. */

import { gunzipSync } from "node:zlib";

import { type SourceFile, SourceFiles } from "../../../proto/gen/godwit/v1/source.ts";
import { messageOf } from "../../../shared/error.ts";
import { Content } from "../../../shared/files/source-file.ts";
import { someOf } from "../../../shared/text/shorten.ts";
import type { ApiClient } from "../../client/api-client.ts";
import { shownPath } from "../compose/files.ts";
import { type Edit, guessedBase, keyOf, type Listing, listingOf, merge, pathsToInspect } from "./merge.ts";
import { scan } from "./scan.ts";

/** With this many paths, even the longest fit into one message to the agent. */
const PATHS_A_CALL = 200;
const MAX_LISTING_BYTES = 2 ** 28;
const NAMED = 5;
/** The removal of fewer files than this needs no confirmation. */
const MANY = 20;
/** The timeout is long because the agent has to read the files that it is asked about. */
export const PATIENCE_MS = 3_600_000;

export interface Followed {
  /** The volume's full name. */
  readonly name: string;
  readonly source: string;
  readonly isWritten: boolean;
}

export interface SourcePlan extends Followed {
  readonly folder: string;
  readonly edits: readonly Edit[];
  /** Undefined means that the stored listing stays. */
  readonly next: readonly SourceFile[] | undefined;
  /** True if the source is a single file that has changed, because programs read such a file only when they start. */
  readonly restarts: boolean;
  readonly refusal?: string | undefined;
  readonly notice?: string | undefined;
}

const some = (paths: readonly Buffer[]): string =>
  someOf(
    paths.map((path) => JSON.stringify(path.toString())),
    NAMED,
  );

async function inspect(api: ApiClient, name: string, all: readonly Buffer[]): Promise<Listing> {
  const files: SourceFile[] = [];
  for (let from = 0; from < all.length; from += PATHS_A_CALL) {
    const paths = all.slice(from, from + PATHS_A_CALL);
    files.push(...(await api.call("inspectVolumeFiles", { name, paths }, PATIENCE_MS)).files);
  }
  return listingOf(files);
}

export async function compareSource(
  api: ApiClient,
  followed: Followed,
  overwrite: boolean,
): Promise<SourcePlan> {
  const { isWritten, name, source } = followed;
  const shown = shownPath(source);
  const { createdAtMs, listing } = await api.call("readVolumeSource", { name });
  const stored =
    listing.length === 0 ? undefined : gunzipSync(listing, { maxOutputLength: MAX_LISTING_BYTES });
  const known = stored && listingOf(SourceFiles.decode(stored).files);
  const scanned = await scan(source, known).catch(messageOf);
  if (typeof scanned === "string") {
    const notice = `changes of ${shown} do not reach the volume ${name}: ${scanned}`;
    return { ...followed, folder: source, edits: [], next: undefined, restarts: false, notice };
  }
  const { files: local, folder, isFile } = scanned;
  const base = known ?? guessedBase(local, isWritten ? createdAtMs : 0);
  const volume = await inspect(api, name, pathsToInspect(base, local));
  const { conflicts, doubts, edits, next } = merge({ base, local, volume, isWritten, overwrite });
  const removed = edits.filter(({ file }) => file.content === Content.none).length;
  const remedy = `make them the same with "godwit cp", or let this machine win with --overwrite`;
  let refusal: string | undefined;
  if (conflicts.length > 0)
    refusal = `${some(conflicts)} changed both in ${shown} and in the volume ${name}: ${remedy}`;
  // Guard against mass deletion: the folder of a database or of uploads is often empty in another checkout.
  else if (isWritten && !overwrite && removed >= MANY && local.size < base.size / 2)
    refusal = `most of ${shown} is gone, so ${removed} files would be deleted from the volume ${name}: confirm that with --overwrite, or take the whole folder away to leave the volume alone`;
  // An interrupted apply may have made the edit without recording it, so the stored listing is compared too.
  const isNew =
    edits.length > 0 || next.some((one) => known && known.get(keyOf(one))?.content !== one.content);
  return {
    ...{ ...followed, folder, edits, refusal, restarts: isFile && isNew },
    next: stored?.equals(SourceFiles.encode({ files: [...next] }).finish()) === true ? undefined : next,
    notice:
      doubts.length === 0
        ? undefined
        : `the volume ${name} keeps its own ${some(doubts)}, since it is not known what ${shown} had before: ${remedy}`,
  };
}
