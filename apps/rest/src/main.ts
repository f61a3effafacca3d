import { restProxyService } from "@moldau/rest-proxy";
import { runServiceProgram } from "@moldau/service-host";

const usage = `Usage: moldau-rest [kafka-rest.properties]

Serves a Kafka cluster over HTTP, in place of kafka-rest-start. Variables take precedence over the file.

Examples:
  moldau-rest /etc/kafka-rest/kafka-rest.properties
  KAFKA_REST_BOOTSTRAP_SERVERS=kafka:9092 KAFKA_REST_LISTENERS=http://0.0.0.0:8082 moldau-rest`;

void runServiceProgram(restProxyService, usage);
