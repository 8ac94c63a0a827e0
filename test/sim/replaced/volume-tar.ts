/** Replaces agent/volumes/volume-tar.ts. Simulated volumes have no files to import. */

export function TarImport(): never {
  throw new Error("a simulation imports no volumes");
}
