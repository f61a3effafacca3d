-- Change capture registers the schemas of this topic, and writes a date as a number of days.
CREATE SOURCE TABLE shop_orders (pk STRUCT<id INT> PRIMARY KEY, customer_id INT, booked_on INT, total DECIMAL(8, 2))
  WITH (kafka_topic = 'shop.public.orders', format = 'AVRO');

-- A sum has no more digits than its values, so they are cast to a larger type.
CREATE TABLE revenue WITH (kafka_topic = 'revenue') AS
  SELECT customer_id, FROM_DAYS(booked_on) AS booked_on, COUNT(*) AS orders, SUM(CAST(total AS DECIMAL(18, 2))) AS total
  FROM shop_orders
  GROUP BY customer_id, FROM_DAYS(booked_on)
  HAVING COUNT(*) > 0;
