/** Extra time for a run, e.g. for a paused machine or a cold JVM. Unit: s. */
const SPARE_SECONDS = 60;
/** Multiple of the expected duration. */
const FACTOR = 20;

/** The time limit for a run with this expected duration. Unit: s. */
export const timeLimitFor = (seconds: number): number => SPARE_SECONDS + FACTOR * seconds;

/** Rejects when `work` takes too long, so that the other measurements continue. */
export async function withTimeLimit<T>(seconds: number, work: Promise<T>): Promise<T> {
  let timer: NodeJS.Timeout | undefined;
  const late = new Promise<never>((_, reject) => {
    timer = setTimeout(() => reject(new Error(`not done after ${seconds} s: given up`)), seconds * 1_000);
  });
  try {
    return await Promise.race([work, late]);
  } finally {
    clearTimeout(timer);
  }
}
