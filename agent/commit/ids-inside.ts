/** Translates the host's ids in the files of a system container into those that the container sees. Pure. */

/** The kernel shows this id for owners that a user namespace does not have. */
const NOBODY = 65_534;
/** The tags ACL_USER and ACL_GROUP (linux/posix_acl.h); other entries have no id. */
const NAMED_ENTRIES = [2, 8];
/** Revision 3 of file capabilities is revision 2, followed by the id of the root user for whom they hold. */
const REVISION_2_BYTES = 20;

export const idInside = (id: number, rootId: number): number => (id >= rootId ? id - rootId : NOBODY);

export function attributeInside(name: string, value: Buffer, rootId: number): Buffer {
  const inside = Buffer.from(value);
  if (name.startsWith("system.posix_acl_")) {
    // A version of 4 bytes is followed by entries of tag, permissions and id.
    for (let at = 4; at + 8 <= value.length; at += 8)
      if (NAMED_ENTRIES.includes(value.readUInt16LE(at)))
        inside.writeUInt32LE(idInside(value.readUInt32LE(at + 4), rootId), at + 4);
  } else if (
    name === "security.capability" &&
    value.length === REVISION_2_BYTES + 4 &&
    value.readUInt32LE(REVISION_2_BYTES) === rootId
  ) {
    inside.writeUInt8(2, 3);
    return inside.subarray(0, REVISION_2_BYTES);
  }
  return inside;
}
