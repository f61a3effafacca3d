import { spawn, spawnSync } from "node:child_process";
import { freePort, Program } from "../cluster";
import type { PostgresServer } from "./postgres-server";

export function hasPgbouncer(): boolean {
  return spawnSync("pgbouncer", ["--version"]).status === 0;
}

/** A pool in transaction mode on a loopback port, with `size` connections to each database of the server. */
export async function startPgbouncer(server: PostgresServer, { size }: { size: number }) {
  const port = await freePort();
  const settings = {
    listen_addr: server.host,
    listen_port: port,
    unix_socket_dir: "",
    auth_type: "scram-sha-256",
    auth_file: server.writeFile("pool-users", `"${server.user}" "${server.password}"\n`),
    pool_mode: "transaction",
    default_pool_size: size,
    // Otherwise, a quiet pool would use only one of its connections.
    server_round_robin: 1,
    // PgBouncer does not run as root.
    ...(process.getuid?.() === 0 && { user: "nobody" }),
  };
  const lines = Object.entries(settings).map(([name, value]) => `${name} = ${value}`);
  const file = ["[databases]", `* = host=${server.host} port=${server.port}`, "[pgbouncer]", ...lines, ""].join("\n");
  const path = server.writeFile("pool.ini", file);
  const program = new Program(spawn("pgbouncer", [path], { stdio: ["ignore", "pipe", "pipe"] }));
  await program.printed(/process up/);
  return { port, stop: () => program.stop("SIGKILL") };
}
