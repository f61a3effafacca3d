-- The shop's tables in PostgreSQL.
CREATE TABLE customers (id serial PRIMARY KEY, name text NOT NULL, postal_code text);

CREATE TABLE orders (
  id serial PRIMARY KEY,
  customer_id int NOT NULL REFERENCES customers,
  booked_on date NOT NULL,
  total numeric(8, 2) NOT NULL,
  paid boolean NOT NULL,
  changed_at timestamptz NOT NULL
);

CREATE TABLE items (
  order_id int REFERENCES orders ON DELETE CASCADE,
  product text,
  quantity int NOT NULL,
  price numeric(8, 2) NOT NULL,
  PRIMARY KEY (order_id, product)
);

CREATE PUBLICATION shop FOR TABLE customers, orders, items;
