import type { Command } from "commander";
import { examples, type Session } from "@moldau/admin-kit";
import { serve } from "../serve";

export function connectWorker(connect: Command, session: Session): void {
  connect
    .command("worker")
    .description("run a worker, in place of connect-distributed.sh")
    .argument("[file]", "connect-distributed.properties; CONNECT_* variables and flags take precedence")
    .option("--listen <host:port>", "address of the REST API; 127.0.0.1:8083 by default")
    .addHelpText(
      "after",
      examples([
        ["moldau connect worker connect-distributed.properties", "with the file of Kafka's worker"],
        ["moldau connect worker worker.properties --listen 127.0.0.1:8084", "a second worker on this machine"],
      ]),
    )
    .action(async (file: string | undefined, given: { listen?: string }) =>
      serve(session, (await import("@moldau/connect-worker")).connectService, {
        program: connect.parent!,
        file,
        keys: { listeners: given.listen },
      }),
    );
}
