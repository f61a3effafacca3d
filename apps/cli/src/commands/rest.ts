import type { Command } from "commander";
import { collect, examples, type Session } from "@moldau/admin-kit";
import { serve } from "../serve";

interface Options {
  listen?: string;
  advertise?: string;
  name?: string[];
  registry?: string;
  tlsKeystore?: string;
  tlsTruststore?: string;
  config?: string;
}

export function rest(program: Command, session: Session): void {
  program
    .command("rest")
    .description("produce, consume and administer over HTTP, for clients of Confluent's REST proxy")
    .option("--listen <host:port>", "where; 127.0.0.1:8082 by default")
    .option("--advertise <url>", "the address at which other proxies of this cluster reach this proxy")
    .option("--name <host>", "name by which a reverse proxy or a browser calls it; repeat it", collect)
    .option("--registry <url>", "schema registry, for Avro, JSON Schema and Protobuf")
    .option("--tls-keystore <path>", "key and certificate for HTTPS")
    .option("--tls-truststore <file>", "CA of the other proxies' certificates")
    .option("--config <file>", "kafka-rest.properties; KAFKA_REST_* variables and flags take precedence")
    .addHelpText(
      "after",
      examples([
        ["moldau rest", "then: curl localhost:8082/topics"],
        [
          "moldau rest --profile prod --listen 0.0.0.0:8082 --tls-keystore server.pem",
          "for another cluster, reachable from other machines",
        ],
        ["moldau rest --config kafka-rest.properties", "in place of kafka-rest-start"],
      ]),
    )
    .action(async (given: Options) =>
      serve(session, (await import("@moldau/rest-proxy")).restProxyService, {
        program,
        file: given.config,
        keys: {
          listeners: given.listen,
          "advertised.listeners": given.advertise,
          "moldau.host.names": given.name?.join(),
          "schema.registry.url": given.registry,
          "ssl.keystore.location": given.tlsKeystore,
          "ssl.truststore.location": given.tlsTruststore,
        },
      }),
    );
}
