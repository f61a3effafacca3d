import { rmSync } from "node:fs";
import { type Call, carryOut } from "./calls";
import { LocalRunner } from "./runner";

/** The program of a child process. Its argument is a directory to delete if the parent exits without `stop()`. */
export function serveParent(): void {
  const [temporaryDir] = process.argv.slice(2);
  if (process.send === undefined) throw new Error("the testkit is a library; call startCluster() from a test");
  const runner = new LocalRunner();
  process.on("message", (call: Call & { id: number }) => {
    void carryOut(runner, call).then((outcome) => process.connected && process.send!({ id: call.id, outcome }));
  });
  // Ctrl-C reaches the whole process group. This process ends with its parent instead, so that it can clean up.
  process.on("SIGINT", () => undefined);
  process.on("disconnect", () => {
    try {
      if (temporaryDir !== undefined) rmSync(temporaryDir, { recursive: true, force: true, maxRetries: 5 });
    } finally {
      process.kill(process.pid, "SIGKILL");
    }
  });
}
