/** Compares the paths in a dump. Pure. */

/** Returns whether a path is absolute and normalized (no "." or ".."), as the kernel names open files. */
export function isPlain(name: string): boolean {
  const parts = name.split("/");
  return (
    name === "/" ||
    (parts[0] === "" && parts.length > 1 && parts.slice(1).every((part) => !["", ".", ".."].includes(part)))
  );
}

/** Returns the rest of `path` after `folder`: "" or "/a/b". Undefined means that it lies elsewhere. */
export function pathBelow(folder = "/", path = "/"): string | undefined {
  if (path === folder) return "";
  if (folder === "/") return path;
  return path.startsWith(`${folder}/`) ? path.slice(folder.length) : undefined;
}

/** Yields the folders on the way to a path from the top, so that a link is found before it is followed. */
export function* foldersAbove(path: string): Generator<string> {
  for (let end = path.indexOf("/", 1); end > 0; end = path.indexOf("/", end + 1)) yield path.slice(0, end);
}
