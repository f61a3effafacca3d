import { connectService } from "@moldau/connect-worker";
import { runServiceProgram } from "@moldau/service-host";

const usage = `Usage: moldau-connect [connect-distributed.properties]

Runs a Connect worker, in place of connect-distributed.sh. Variables take precedence over the file.

Examples:
  moldau-connect /etc/kafka/connect-distributed.properties
  CONNECT_BOOTSTRAP_SERVERS=kafka:9092 CONNECT_LISTENERS=http://0.0.0.0:8083 moldau-connect connect-distributed.properties`;

void runServiceProgram(connectService, usage);
