/** GODWIT_FS=xfs runs the tests that use this option with that file system. */
export const FS = process.env["GODWIT_FS"] === undefined ? "" : `,fs=${process.env["GODWIT_FS"]}`;
