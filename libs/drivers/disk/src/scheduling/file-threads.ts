/** libuv's default. */
const THREADS_OF_LIBUV = 4;
/** A server has three threads for changes of names, three for syncs, and two that only reads and writes can use. */
const THREADS_OF_A_SERVER = 8;
/** libuv's maximum, which it also uses for negative numbers. */
const MOST_THREADS = 1024;
const VARIABLE = "UV_THREADPOOL_SIZE";

/** The number of threads for this process's file calls. Reads the variable as libuv does: anything that is not a number means 1. */
export function fileThreads(): number {
  const given = process.env[VARIABLE];
  if (given === undefined) return THREADS_OF_LIBUV;
  const threads = Number.parseInt(given, 10) || 1;
  return threads < 0 ? MOST_THREADS : Math.min(threads, MOST_THREADS);
}

/** Gives a server more threads, unless the environment sets a number. Must run before the first file call. */
export function raiseFileThreads(): void {
  process.env[VARIABLE] ??= String(THREADS_OF_A_SERVER);
}
