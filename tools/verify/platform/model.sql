-- The schema `input` records what the shop was given. Each view of `expected` has the rows of one output.
CREATE SCHEMA input;
CREATE TABLE input.clicks (id int PRIMARY KEY, visitor text, page text, at_ms bigint, partition int);
CREATE TABLE input.checkouts (id int PRIMARY KEY, customer text, cents int);
CREATE TABLE input.order_versions (LIKE orders);

CREATE FUNCTION input.keep_version() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
  INSERT INTO input.order_versions VALUES (NEW.id, NEW.customer_id, NEW.booked_on, NEW.total, NEW.paid, NEW.changed_at);
  RETURN NULL;
END $$;
CREATE TRIGGER keep_version AFTER INSERT OR UPDATE ON orders FOR EACH ROW EXECUTE FUNCTION input.keep_version();

CREATE VIEW revenue AS SELECT customer_id, booked_on, count(*) AS orders, sum(total) AS total FROM orders GROUP BY 1, 2;

CREATE SCHEMA expected;
CREATE VIEW expected.customers AS SELECT to_jsonb(t)::text AS line FROM customers t;
CREATE VIEW expected.orders AS SELECT to_jsonb(t)::text AS line FROM orders t;
CREATE VIEW expected.items AS SELECT to_jsonb(t)::text AS line FROM items t;
CREATE VIEW expected.revenue AS SELECT to_jsonb(t)::text AS line FROM revenue t;

CREATE VIEW expected.lake AS
  SELECT concat_ws(' ', id, customer_id, booked_on, total, paid::text, extract(epoch FROM changed_at)::bigint) AS line
  FROM input.order_versions;

CREATE VIEW expected.clicks AS SELECT concat_ws(' ', id, visitor, page, at_ms, partition) AS line FROM input.clicks;

CREATE VIEW input.payments AS
  SELECT concat_ws(' ', id, customer, round(cents * 1.2)) AS line, id % 100 = 30 AS is_declined
  FROM input.checkouts WHERE cents > 0;
CREATE VIEW expected.receipts AS SELECT line FROM input.payments WHERE NOT is_declined;
CREATE VIEW expected.declined AS SELECT line FROM input.payments WHERE is_declined;

-- A window closes after 120 s without activity and 30 s of grace.
CREATE VIEW expected.sessions AS
  WITH gaps AS (SELECT *, at_ms - lag(at_ms) OVER (PARTITION BY visitor ORDER BY id) AS gap_ms FROM input.clicks),
    numbered AS (SELECT *, count(*) FILTER (WHERE gap_ms > 120000) OVER (PARTITION BY visitor ORDER BY id) AS n FROM gaps),
    reached AS (SELECT max(at_ms) AS ms FROM input.clicks GROUP BY partition)
  SELECT concat_ws(' ', visitor, min(at_ms), max(at_ms), count(*)) AS line,
    max(at_ms) + 150000 < (SELECT min(ms) FROM reached) AS "isDue"
  FROM numbered GROUP BY visitor, n HAVING max(at_ms) + 150000 < (SELECT max(ms) FROM reached);

-- The first change of an order is its payment.
CREATE VIEW expected.letters AS
  SELECT id || ' delayed' AS line FROM input.order_versions GROUP BY id
  HAVING coalesce(min(changed_at) FILTER (WHERE paid), 'infinity') > min(changed_at) + interval '120 s'
    AND min(changed_at) + interval '150 s' < (SELECT max(changed_at) FROM input.order_versions);
