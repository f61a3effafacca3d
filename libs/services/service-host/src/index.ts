export { runServiceProgram } from "./run-program";
export { runService } from "./run-service";
