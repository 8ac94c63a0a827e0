/** Makes the images of the scripts, as `docker save` would write them. "store" declares the VOLUME /store. */

import { mustRun } from "../../shared/programs/command.ts";
import { imagePath } from "../e2e/image-path.ts";

const RECIPE = `cd "$0"; umask 022; mkdir -p image/root; cd image
tar -xf "$1" -C root; mkdir -p root/tmp root/seeded; chmod 1777 root/tmp; echo 'staff:x:50:' >>root/etc/group
echo of-the-image >root/seeded/file; chown -R 7:7 root/seeded; chmod 750 root/seeded
for name in plain store; do
  [ $name = plain ] || { cp -a root/seeded root/store; config='"Volumes":{"/store":{}}'; }
  tar -cf layer.tar -C root .
  printf '{"architecture":"amd64","os":"linux","config":{%s},"rootfs":{"type":"layers","diff_ids":["sha256:%.64s"]}}' \\
    "$config" "$(sha256sum layer.tar)" >config.json
  printf '[{"Config":"config.json","RepoTags":["%s:latest"],"Layers":["layer.tar"]}]' $name >manifest.json
  tar -cf ../$name.tar manifest.json config.json layer.tar
done`;

/** Returns the path of each image by its name. */
export async function makeImages(folder: string): Promise<Record<string, string>> {
  await mustRun("sh", ["-ec", RECIPE, folder, imagePath("redis")]);
  return { plain: `${folder}/plain.tar`, store: `${folder}/store.tar` };
}
