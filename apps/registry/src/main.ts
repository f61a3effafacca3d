import { registryService } from "@moldau/schema-registry";
import { runServiceProgram } from "@moldau/service-host";

const usage = `Usage: moldau-registry [schema-registry.properties]

Serves schemas over HTTP, in place of schema-registry-start. Variables take precedence over the file.

Examples:
  moldau-registry /etc/schema-registry/schema-registry.properties
  SCHEMA_REGISTRY_KAFKASTORE_BOOTSTRAP_SERVERS=kafka:9092 SCHEMA_REGISTRY_LISTENERS=http://0.0.0.0:8081 moldau-registry`;

void runServiceProgram(registryService, usage);
