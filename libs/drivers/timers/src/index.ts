export { forEachLimited } from "./for-each-limited";
export { within, withinOrThrow } from "./within";
