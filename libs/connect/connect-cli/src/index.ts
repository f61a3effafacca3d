export { connectCommands } from "./commands";
