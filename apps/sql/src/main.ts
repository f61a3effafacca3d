import { runServiceProgram } from "@moldau/service-host";
import { sqlService } from "@moldau/sql-server";

const usage = `Usage: moldau-sql [ksql-server.properties]

Runs SQL over streams, in place of ksql-server-start. Variables take precedence over the file.

Examples:
  moldau-sql /etc/ksqldb/ksql-server.properties
  KSQL_BOOTSTRAP_SERVERS=kafka:9092 KSQL_LISTENERS=http://0.0.0.0:8088 moldau-sql`;

void runServiceProgram(sqlService, usage);
