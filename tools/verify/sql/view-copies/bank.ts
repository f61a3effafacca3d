// The source's tables, the views over them, and the transactions that change them. Each transaction counts itself in `ticks`.
export const TABLES = `
  CREATE TABLE ticks (id int PRIMARY KEY, n int);
  CREATE TABLE accounts (id int PRIMARY KEY, region text, tier int, balance numeric(12, 2) NOT NULL);
  CREATE TABLE payments (id int PRIMARY KEY, account int, amount numeric(8, 2), at timestamptz DEFAULT clock_timestamp());
  INSERT INTO ticks VALUES (1, 0);
  INSERT INTO accounts SELECT n, (ARRAY['east', NULL])[n % 2 + 1], n % 3, 100 FROM generate_series(1, 20) n;
  INSERT INTO payments VALUES (0, 1, 5)`;

export type Views = Readonly<Record<string, string>>;

/** Their keys are a primary key, two columns with NULLs, and generated ones for a single row and for equal rows. */
export const VIEWS: Views = {
  tick: "SELECT id, n FROM ticks",
  regions: "SELECT region, tier, count(*) AS accounts, sum(balance) AS total FROM accounts GROUP BY region, tier",
  statements: "SELECT p.id, p.amount, p.at, a.region FROM payments p JOIN accounts a ON a.id = p.account",
  amounts: "SELECT amount FROM payments",
  turnover: "SELECT count(*) AS payments, sum(amount) AS total FROM payments",
};

export const MIGRATION = "ALTER TABLE payments ADD COLUMN memo text";
export const WIDENED = VIEWS.statements!.replace(" FROM", ", p.memo FROM");
/** It has another key, a column with another type, and lacks a column. */
export const REGROUPED = "SELECT region, sum(tier) AS tier, sum(balance) AS total FROM accounts GROUP BY region";

const REGIONS = ["'east'", "'west'", "NULL", "''", "'NULL'", "E'it''s \\\\ \\n'"];

/** `below` returns a random whole number below its argument. */
export function transactionOf(commit: number, below: (limit: number) => number, hasMemo: boolean): string {
  const account = () => 1 + below(20);
  const amount = 1 + below(4);
  const statements = [
    `UPDATE accounts SET balance = balance - ${amount} WHERE id = ${account()}`,
    `INSERT INTO payments (id, account, amount) VALUES (${commit}, ${account()}, ${amount})`,
    `UPDATE accounts SET balance = balance + ${amount} WHERE id = ${account()}`,
    `DELETE FROM payments WHERE id < ${commit - 20 - below(30)}`,
    `UPDATE ticks SET n = ${commit}`,
  ];
  if (below(3) === 0)
    statements.push(
      `UPDATE accounts SET region = ${REGIONS[below(REGIONS.length)]}, tier = nullif(${below(3)}, 0) WHERE id = ${account()}`,
    );
  if (below(10) === 0) statements.push("UPDATE payments SET amount = amount % 4 + 1");
  if (hasMemo) statements.push(`UPDATE payments SET memo = 'memo ${commit}' WHERE id >= ${commit - 1}`);
  return statements.join("; ");
}

/** One statement, and thus one snapshot, that returns the `Results` of these queries. */
export function resultsQuery(queries: Views): string {
  const rowsOf = (query: string) => `ARRAY(SELECT (to_jsonb(r) - 'rowkey')::text FROM (${query}) r)`;
  const columns = Object.entries(queries).map(([name, query]) => `${rowsOf(query)} AS ${name}`);
  return `SELECT ${columns.join(", ")}`;
}
