export { connectCommands } from "./commands";
export { captureCommands } from "./capture/commands";
