// In the package, this import refers to sql-server.cjs, so that the server is bundled only once.
import { runServerProcess } from "./run-server-process";

runServerProcess();
