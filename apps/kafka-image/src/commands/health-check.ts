import { readFileSync } from "node:fs";
import { readStatuses } from "@moldau/container";
import { expectsServer } from "../decide/service";

/** The image's HEALTHCHECK. It loads much less code than `moldau status`. */
export async function healthCheck(): Promise<void> {
  const servers = await readStatuses(process.env);
  const problems = servers.flatMap((server) => server.problems);
  const command = readFileSync("/proc/1/cmdline", "utf8").replaceAll("\0", " ");
  if (servers.length === 0 && expectsServer(process.env, command)) problems.push("the server has not started");
  console.log(problems.join("\n") || (servers.length > 0 ? "ready" : "this container runs no server"));
  process.exitCode = problems.length === 0 ? 0 : 1;
}
