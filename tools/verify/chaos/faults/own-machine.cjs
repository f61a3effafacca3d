// Preloaded into a process that has a disk of its own. Brokers that see the same boot id sync every write, so the runs would not
// reach the brokers that rely on their replicas. Mounting another file there needs a mount namespace, which keeps disks busy.
const fs = require("node:fs");

const { readFile } = fs;
fs.readFile = (path, ...rest) =>
  path === "/proc/sys/kernel/random/boot_id"
    ? process.nextTick(rest.at(-1), null, process.env.CHAOS_BOOT_ID)
    : readFile(path, ...rest);
