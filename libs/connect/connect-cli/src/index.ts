export { connectCommands } from "./commands";
export { captureCommands } from "./capture/commands";
export { viewCopyCommands } from "./view-copy/commands";
