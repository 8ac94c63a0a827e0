/** Recognises valid names and digests of images, and the different spellings of one name. Pure. */

const NAME = /^[a-z0-9]([a-z0-9._/:@-]{0,253}[a-z0-9])?$/;
const DIGEST = /^sha256:[0-9a-f]{64}$/;
const TAGGED = /^([^@]*:)([\w.-]+)(@.*)?$/;

/** Converts the name to lower case, except for its tag, which is case-sensitive. */
export function withCaseOnlyInTag(name: string): string {
  const [, before = name, tag = "", digest = ""] = TAGGED.exec(name) ?? [];
  return before.toLowerCase() + tag + digest.toLowerCase();
}

export const isImageName = (text: string): boolean =>
  NAME.test(text.toLowerCase()) && text === withCaseOnlyInTag(text);
export const isBuildableName = (text: string): boolean => isImageName(text) && !text.includes("@");
/** In a dry run, an image that is still to be pulled or built has this digest. */
export const UNKNOWN_DIGEST = `sha256:${"0".repeat(64)}`;
export const isImageDigest = (text: string): boolean => DIGEST.test(text);

/** Godwit gives these names to images that hold a container's files. No registry has them. */
export const isImageOfContainer = (name: string): boolean =>
  /^(snapshot\/|clone\/|restored\/|sha256:)/.test(name);

/** As in Docker, the tag is ignored if the reference has a digest. */
export const withoutTagIfPinned = (reference: string): string => reference.replace(/:[^:/@]+(?=@)/, "");

const withoutDefaultTag = (name: string): string => withoutTagIfPinned(name).replace(/:latest$/, "");

/** Leaves out all that Docker adds by default, so that "docker.io/library/redis:latest" becomes "redis". */
export const shortestImageName = (name: string): string =>
  withoutDefaultTag(withCaseOnlyInTag(name))
    .replace(/^(index\.|registry-1\.)?docker\.io\//, "")
    .replace(/^library\/(?=[^/]+$)/, "");

export const isSameImage = (a: string, b: string): boolean => shortestImageName(a) === shortestImageName(b);

/** Leaves out the registry, the path and the tag, which an update may change. */
export const programOf = (image = ""): string => image.replace(/^.*\//, "").replace(/[:@].*/, "");

interface NamedImage {
  readonly name: string;
  readonly project?: string | undefined;
  readonly importedAtMs: number;
  readonly pulledId?: string | undefined;
}

/**
 * Finds the image that a name stands for. The exact name wins over other spellings, a project's own image over a
 * shared one, and a later import over an earlier one.
 * @param projects Their images are also found without the project before their names.
 */
export function imageCalled<T extends NamedImage>(
  images: readonly T[],
  given: string,
  projects: readonly string[],
): T | undefined {
  const shortest = shortestImageName(given);
  const isOwn = ({ project }: T): boolean => project !== undefined && projects.includes(project);
  const withinProject = ({ name, project }: T): string =>
    name.startsWith(`${project}/`) ? name.slice(`${project}/`.length) : name;
  const rules: ((image: T) => boolean)[] = [
    (image) => isOwn(image) && image.name === `${image.project}/${given}`,
    (image) => image.name === given,
    (image) => isOwn(image) && shortestImageName(withinProject(image)) === shortest,
    (image) => image.project === undefined && shortestImageName(image.name) === shortest,
    // Only those who may run things everywhere can give a project's image a name without the project.
    (image) => withinProject(image) === image.name && shortestImageName(image.name) === shortest,
    // A project that is called "library" must not supply everybody's "redis", so only the tag may differ here.
    (image) =>
      (isOwn(image) || withinProject(image) !== image.name) &&
      withoutDefaultTag(image.name) === withoutDefaultTag(given),
  ];
  for (const rule of rules) {
    const [latest] = images.filter(rule).sort((a, b) => b.importedAtMs - a.importedAtMs);
    if (latest !== undefined) return latest;
  }
  if (given === given.toLowerCase()) return undefined;
  // Earlier versions stored every tag in lower case. Only an image with a `pulledId` is known to have its true tag.
  return imageCalled(
    images.filter(({ pulledId }) => pulledId === undefined),
    given.toLowerCase(),
    projects,
  );
}
