import type { Command } from "commander";
import { collect, examples, type Session } from "@moldau/admin-kit";
import { serve } from "../serve";

interface Options {
  listen?: string;
  advertise?: string;
  name?: string[];
  tlsKeystore?: string;
  tlsTruststore?: string;
  serveTenants?: boolean;
  config?: string;
}

export function registry(program: Command, session: Session): void {
  program
    .command("registry")
    .description("serve schemas over HTTP, for clients of Confluent's registry; stores them in the cluster")
    .option("--listen <host:port>", "where; 127.0.0.1:8081 by default")
    .option("--advertise <url>", "the address at which other registry nodes reach this node")
    .option("--name <host>", "name by which a reverse proxy or a browser calls it; repeat it", collect)
    .option("--tls-keystore <path>", "key and certificate for HTTPS")
    .option("--tls-truststore <file>", "CA of the other nodes' certificates")
    .option("--serve-tenants", "serve the users of tenants too, each with its tenant's own schemas")
    .option("--config <file>", "schema-registry.properties; SCHEMA_REGISTRY_* variables and flags take precedence")
    .addHelpText(
      "after",
      examples([
        ["moldau registry --bootstrap kafka:9092", "schema.registry.url=http://127.0.0.1:8081"],
        [
          "moldau registry --profile prod --listen 0.0.0.0:8081 --tls-keystore server.pem",
          "one of several nodes, reachable from other machines",
        ],
        ["moldau registry --config schema-registry.properties", "in place of schema-registry-start"],
      ]),
    )
    .action(async (given: Options) =>
      serve(session, (await import("@moldau/schema-registry")).registryService, {
        program,
        file: given.config,
        bootstrapKey: "kafkastore.bootstrap.servers",
        keys: {
          listeners: given.listen,
          "moldau.advertised.url": given.advertise,
          "moldau.host.names": given.name?.join(),
          "ssl.keystore.location": given.tlsKeystore,
          "ssl.truststore.location": given.tlsTruststore,
          "moldau.serve.tenants": given.serveTenants ? "true" : undefined,
        },
      }),
    );
}
