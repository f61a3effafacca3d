// Preloaded into the servers. While the file SLOW_DISK exists, each sync of a file whose path contains its text waits for it.
// Other syncs do nothing, so that a busy disk of this machine adds no cause.
const fs = require("node:fs");

const POLL_MS = 50;

function isHeld(descriptor) {
  const flag = process.env.SLOW_DISK;
  try {
    return fs.readlinkSync(`/proc/self/fd/${descriptor}`).includes(fs.readFileSync(flag, "utf8"));
  } catch (error) {
    if (error.code === "ENOENT") return false;
    throw error;
  }
}

fs.fdatasync = function heldSync(descriptor, done) {
  if (isHeld(descriptor)) setTimeout(heldSync, POLL_MS, descriptor, done);
  else setImmediate(done, null);
};
