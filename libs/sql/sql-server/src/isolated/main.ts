import { runServerProcess } from "./run-server-process";

runServerProcess();
