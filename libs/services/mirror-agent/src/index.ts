export { startMirrorAgent } from "./agent";
