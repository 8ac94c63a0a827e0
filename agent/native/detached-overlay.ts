/** Mounts an overlayfs at no path (fsmount(2)), so that nothing stays mounted if this process dies. */

import { closeSync } from "node:fs";

import { failed } from "../../shared/linux/errno.ts";
import { syscall } from "../../shared/linux/system-call.ts";

const [SYS_FSOPEN, SYS_FSCONFIG, SYS_FSMOUNT] = [430, 431, 432];
const Setting = { flag: 0, text: 1, create: 6 } as const;
const CLOSE_ON_EXEC = 1;

/**
 * Returns a descriptor of the mount's root. The mount is volatile: it syncs nothing, not even at its end.
 * @param folder holds the folders "lower", "upper" and "work"; its path must be short
 */
export function mountDetachedOverlay(folder: string): number {
  const context = Number(syscall(SYS_FSOPEN, "str", "overlay", "int", CLOSE_ON_EXEC));
  if (context < 0) throw failed("fsopen overlay");
  const set = (kind: number, key: string | null, value: string | null): void => {
    if (Number(syscall(SYS_FSCONFIG, "int", context, "int", kind, "str", key, "str", value, "int", 0)) !== 0)
      throw failed(`fsconfig ${key ?? "overlay"}`);
  };
  using opened = new DisposableStack();
  opened.adopt(context, closeSync);
  for (const layer of ["lower", "upper", "work"]) set(Setting.text, `${layer}dir`, `${folder}/${layer}`);
  set(Setting.flag, "volatile", null);
  set(Setting.create, null, null);
  const root = Number(syscall(SYS_FSMOUNT, "int", context, "int", CLOSE_ON_EXEC, "int", 0));
  if (root < 0) throw failed("fsmount overlay");
  return root;
}
