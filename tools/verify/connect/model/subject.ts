// The code under test. `load-subject.ts` also builds it with a mutant, and from the checkout of a release.
export { debeziumSink } from "@moldau/connectors-jdbc";
export { mysqlSource } from "@moldau/connectors-mysql";
export { postgresConnector } from "@moldau/connectors-postgres";
