import { fsyncSync } from "node:fs";
import { createRequire } from "node:module";
import type Koffi from "koffi";
import { errnoOf } from "@moldau/disk";

const SIGALRM = 14;
/** How long the native exit handlers may take. */
const EXIT_SECONDS = 5;

/**
 * Works like `process.exit`, but the process also ends if a disk has failed or stalls. Two native exit handlers could
 * prevent that on Linux:
 * - koffi syncs standard output and standard error, and deadlocks when it reports that this failed.
 * - libuv waits for its threads, also for one whose file call never returns. The exit status is then 14.
 */
export function exitProcess(status: number): never {
  // This listener is the last one, so the others have run before it.
  if (process.platform === "linux") process.once("exit", guardExit);
  process.exit(status);
}

function guardExit(status: number): void {
  let libc: ReturnType<typeof Koffi.load>;
  try {
    libc = (createRequire(__filename)("koffi") as typeof Koffi).load(null);
  } catch {
    // There is no prebuilt koffi for this system.
    return;
  }
  // The signal needs a handler, because the first process of a container ignores signals that have none.
  const handler: unknown = libc.func("void *dlsym(void *library, const char *name)")(null, "_exit");
  libc.func("void *signal(int number, void *handler)")(SIGALRM, handler);
  libc.func("unsigned int alarm(unsigned int seconds)")(EXIT_SECONDS);
  // The handlers are skipped only if necessary: they also write CPU profiles and restore the terminal.
  if ([1, 2].some(failsToSync)) libc.func("void _exit(int status)")(status);
}

function failsToSync(descriptor: number): boolean {
  try {
    fsyncSync(descriptor);
    return false;
  } catch (error) {
    // Pipes and terminals cannot be synced, which koffi expects.
    return errnoOf(error) !== "EINVAL";
  }
}
