export { alignedDelayMs, repeatAligned, type Repetition } from "./aligned";
export { forEachLimited } from "./for-each-limited";
export { within, withinOrThrow } from "./within";
