export { within, withinOrThrow } from "./within";
