/** How a file system differs from those of Linux. */
export interface FileSystemRules {
  /** Names that differ only in case or in Unicode normalization refer to the same file. */
  foldsCase: boolean;
  /** An open file, and every directory above it, cannot be renamed, replaced or deleted. */
  locksOpenFiles: boolean;
  /** Without this, `syncDirectory` does nothing, and the sync of a file also makes all earlier changes of names durable. */
  syncsDirectories: boolean;
  /** Names for which `isReservedOnWindows` is true are rejected, and trailing dots and spaces are dropped. */
  reservesNames: boolean;
}

export type OperatingSystem = "linux" | "macos" | "windows";

/** The default file system of each operating system: ext4, APFS and NTFS. */
export const FILE_SYSTEM_RULES: Readonly<Record<OperatingSystem, FileSystemRules>> = {
  linux: { foldsCase: false, locksOpenFiles: false, syncsDirectories: true, reservesNames: false },
  macos: { foldsCase: true, locksOpenFiles: false, syncsDirectories: true, reservesNames: false },
  windows: { foldsCase: true, locksOpenFiles: true, syncsDirectories: false, reservesNames: true },
};

export const OPERATING_SYSTEMS: readonly OperatingSystem[] = ["linux", "macos", "windows"];

const DEVICE_NAME = /^(con|prn|aux|nul|(com|lpt)[1-9\xb9\xb2\xb3]) *(\.|$)/i;
// Windows rejects control characters in names.
const RESERVED_CHARACTER = /[<>:"\\|?*\x00-\x1f]/;

/** Whether the name is that of a device, with or without an extension, or contains a character that Windows rejects. */
export function isReservedOnWindows(name: string): boolean {
  return DEVICE_NAME.test(name) || RESERVED_CHARACTER.test(name);
}

/** Two names refer to the same file on a file system that ignores case if this function returns the same for both. */
export function foldCase(name: string): string {
  return name.normalize("NFD").toLowerCase();
}
