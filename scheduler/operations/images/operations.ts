/** Images. The API stores their layers; the log records their names and configurations. */

import type { Image } from "../../../proto/gen/godwit/v1/spec.ts";
import { checkImage } from "../../model/spec-check.ts";
import { command } from "../../state/command.ts";
import { type CountedImage, imageQuotaCheck } from "../../state/quota.ts";
import { allow, Operations } from "../operations.ts";

export class ImageOperations extends Operations {
  async add(image: Image): Promise<void> {
    checkImage(image);
    // Without them, a build on this image would succeed, and lack its files.
    if (image.config?.forBuilds?.triggers.length) this.requireUpgrade();
    await this.propose(command("imageAdded", { image, keepsImages: true }));
  }

  /**
   * Throws if the project's quota has no room for the image.
   * @param arriving the project's other images that are being imported
   */
  checkQuota(project: string | undefined, image: CountedImage, arriving?: readonly CountedImage[]): void {
    allow(imageQuotaCheck(this.cluster, project, image, arriving));
  }

  /** @param keepsContent only the name goes, and the image stays under its digest */
  async remove(name: string, keepsContent?: true): Promise<void> {
    await this.propose(command("imageRemoved", { name, keepsContent }));
  }
}
