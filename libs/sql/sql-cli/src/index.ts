export { runSql, type SqlOptions } from "./run-sql";
export { runSqlTests, type SqlTestOptions } from "./run-sql-tests";
