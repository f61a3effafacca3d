// Queries in the forms that Grafana's PostgreSQL source sends: for its settings page, its query builder, and its macros.
const SEARCH_PATH = "string_to_array(current_setting('search_path'),',')";
const IS_ON_PATH = `quote_ident(table_schema) IN (
  SELECT CASE WHEN trim(s[i]) = '"$user"' THEN user ELSE trim(s[i]) END
  FROM generate_series(array_lower(${SEARCH_PATH},1), array_upper(${SEARCH_PATH},1)) as i, ${SEARCH_PATH} s)`;
const IS_OWN = "NOT IN ('information_schema', 'pg_catalog', 'pg_toast')";
const RANGE = "placed BETWEEN '2024-03-01T09:00:00.123Z' AND '2024-03-01T11:00:00Z'";

function columnsOf(table: string): string {
  const part = (index: number) => `(parse_ident('${table}'))[${index}]`;
  return `SELECT quote_ident(column_name) AS "column", data_type AS "type" FROM information_schema.columns
    WHERE CASE WHEN array_length(parse_ident('${table}'),1) = 2
      THEN quote_ident(table_schema) = ${part(1)} AND quote_ident(table_name) = ${part(2)}
      ELSE quote_ident(table_name) = '${table}' AND ${IS_ON_PATH} END ORDER BY 1`;
}

export const GRAFANA_QUERIES = [
  // The health checks of pgx and of lib/pq.
  "-- ping",
  ";",
  "SELECT current_setting('server_version_num')::int/100 >= 1500 as version",
  "SELECT extversion FROM pg_extension WHERE extname = 'timescaledb'",
  `SELECT schema_name AS "name" FROM information_schema.schemata WHERE schema_name ${IS_OWN} ORDER BY schema_name`,
  `SELECT quote_ident(table_name) AS "table" FROM information_schema.tables WHERE quote_ident(table_schema) = 'public' ORDER BY 1`,
  `SELECT CASE WHEN ${IS_ON_PATH} THEN quote_ident(table_name) ELSE quote_ident(table_schema) || '.' || quote_ident(table_name) END AS "table"
    FROM information_schema.tables WHERE quote_ident(table_schema) ${IS_OWN} ORDER BY CASE WHEN ${IS_ON_PATH} THEN 0 ELSE 1 END, 1`,
  ...["orders", "public.details", "revenue", "customers"].map(columnsOf),
  `SELECT column_name, data_type, udt_name, numeric_precision, numeric_scale FROM information_schema.columns
    WHERE table_schema = 'public' AND table_name = 'orders' ORDER BY ordinal_position`,
  `SELECT 'country' AS col_name, "country"::text AS val
    FROM (SELECT DISTINCT "country" FROM "public"."customers" WHERE "country" IS NOT NULL ORDER BY "country" LIMIT 100) sub_0`,
  `SELECT name, orders, "Latest" FROM revenue ORDER BY name LIMIT 50 `,
  `SELECT placed AS "time", total FROM orders WHERE ${RANGE} ORDER BY 1`,
  `SELECT extract(epoch from placed) as "time", total FROM orders WHERE placed > '2024-03-01T10:01:00Z' ORDER BY time`,
  `SELECT floor(extract(epoch from placed)/300)*300 AS "time", c.name AS metric, sum(total), count(*)
    FROM orders o JOIN customers c ON c.id = o.customer_id WHERE ${RANGE} GROUP BY 1, 2 ORDER BY "time"`,
  `SELECT floor(extract(epoch from local_time)/0.5)*0.5 AS "time", max(rough) FROM details GROUP BY "time" ORDER BY 1`,
  `SELECT floor((id)/60)*60 AS "time", min(total) FROM orders WHERE id >= 0 AND id <= 1709287200 GROUP BY 1 ORDER BY 1`,
  `SELECT due AS time, sum(total) AS value FROM orders WHERE due BETWEEN '2024-02-29T09:00:00.123456789Z' AND '2024-03-09T00:00:00Z'
    GROUP BY due ORDER BY time`,
  `SELECT extract(epoch from due)::float8 as "time", floor(extract(epoch from due)/86400)*86400 FROM orders WHERE due >= '2024-01-01T10:00:00Z' ORDER BY 1`,
  "SELECT name AS __text, id AS __value FROM customers WHERE country IN ('UK','CZ') AND name LIKE '%' ORDER BY 2",
];
