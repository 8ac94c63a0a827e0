/** Folder in which setup.sh installs Godwit's own C code, and programs that the distribution has only in too old a version. */
export const toolsFolder = (): string => `${process.env["GODWIT_PREFIX"] ?? "/opt/godwit"}/tools`;
