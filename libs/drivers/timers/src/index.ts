export { alignedDelayMs, repeatAligned, type Repetition } from "./aligned";
export { forEachLimited } from "./for-each-limited";
export { Semaphore } from "./semaphore";
export { sleep } from "./sleep";
export { systemClock } from "./system-clock";
export { within, withinOrThrow } from "./within";
