/** Images. The API stores their layers; the log records their names and configurations. */

import type { Image } from "../../../proto/gen/godwit/v1/spec.ts";
import { checkImage } from "../../model/spec-check.ts";
import { command } from "../../plan/command.ts";
import { imageForAll, SINCE } from "../../state/log-version.ts";
import { type CountedImage, imageQuotaCheck } from "../../state/quota.ts";
import { allow, Operations } from "../operations.ts";
import { imageAdded, imageRemoved } from "./commands.ts";
import { events } from "./events.ts";

export class ImageOperations extends Operations {
  /** Earlier schedulers reject a name whose tag has capitals. */
  acceptsCapitals(): boolean {
    return this.logVersion >= SINCE.v0_4;
  }

  async add(image: Image): Promise<void> {
    checkImage(image);
    if (image.name !== image.name.toLowerCase()) this.requires(SINCE.v0_4);
    // Without them, a build on this image would succeed, and lack its files.
    if (image.config?.forBuilds?.triggers.length) this.requires(SINCE.v0_5);
    await this.propose(
      command("imageAdded", { image: imageForAll(image, this.logVersion), keepsImages: true }),
    );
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
    if (keepsContent) this.requires(SINCE.v0_3);
    await this.propose(command("imageRemoved", { name, keepsContent }));
  }
}

export const images = { commands: { imageAdded, imageRemoved }, events, Operations: ImageOperations };
