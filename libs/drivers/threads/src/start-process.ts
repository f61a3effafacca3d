import { type ChildProcess, fork } from "node:child_process";
import { scriptOf, type Bundle } from "./start-thread";

/**
 * Runs a program in a child process with an IPC channel, for work that may exhaust its heap. A thread cannot contain
 * that: Node aborts the whole process if one allocation exceeds a thread's limit by more than 16 MB. The caller must
 * read the child's standard error.
 */
export function startProcess(program: Bundle, { heapMb }: { heapMb: number }): ChildProcess {
  const { file, argv } = scriptOf(program);
  return fork(file, argv, {
    execArgv: [`--max-old-space-size=${heapMb}`],
    serialization: "advanced",
    stdio: ["ignore", "inherit", "pipe", "ipc"],
  });
}
