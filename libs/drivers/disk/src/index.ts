export {
  DirectoryInUseError,
  type DirectoryEntry,
  type Disk,
  type DiskSpace,
  type FileFacts,
  type HeldLock,
} from "./disk";
export { lockHolderOf, lockingProcessOf } from "./lock/directory-lock";
export { raiseFileThreads } from "./scheduling/file-threads";
export { errnoOf, isMissing, isOutOfSpace } from "./errno";
export {
  FILE_SYSTEM_RULES,
  foldCase,
  isReservedOnWindows,
  OPERATING_SYSTEMS,
  type FileSystemRules,
  type OperatingSystem,
} from "./file-system-rules";
export { nodeDisk } from "./node-disk";
export {
  logFileModeIn,
  makePrivate,
  makePrivateDirectory,
  PRIVATE_DIRECTORY_MODE,
  PRIVATE_FILE_MODE,
} from "./private-files";
export { isProcessAlive } from "./lock/process-alive";
export { type DiskReserve, RESERVE_FILE_PREFIX, type WriteKind } from "./resilient/disk-reserve";
export { isWithin, ResilientDisk } from "./resilient/resilient-disk";
export { makeDurableDirectory, readText, replaceFile, syncName, writeFile } from "./small-files";
export { FILES_AT_ONCE } from "./scheduling/sync-groups";
