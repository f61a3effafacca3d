// The incidents of the connectors for databases and search servers. Each is provoked, and ended by the repair that it prints.
// An acknowledgement ends any incident, so a scenario also checks the repaired data, or repeats the cause.
import { findMysql } from "../../../support/connect/mysql-server";
import { findOpenSearch } from "../../../support/connect/opensearch-server";
import { findPostgres } from "../../../support/connect/postgres-server";
import { describeUnless } from "../../../support/suites";
import { mysqlIncidents } from "./mysql";
import { postgresIncidents } from "./postgres";
import { searchIncidents } from "./search";
import { Worker } from "./worker";

describeUnless(!findPostgres() && "PostgreSQL is not installed")("postgres", () => postgresIncidents(new Worker()));
describeUnless(!findMysql("mariadb") && "MariaDB is not installed")("mysql", () => mysqlIncidents(new Worker()));
describeUnless(!findOpenSearch() && "OpenSearch is not installed")("search", () => searchIncidents(new Worker()));
