export { type DiskOperation, MemoryDisk, type Survival } from "./memory-disk";
