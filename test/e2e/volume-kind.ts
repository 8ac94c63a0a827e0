/** GODWIT_FS=xfs or btrfs runs the tests that use this option with that file system. */
export const FS = process.env["GODWIT_FS"] === undefined ? "" : `,fs=${process.env["GODWIT_FS"]}`;
