CREATE STREAM orders WITH (KAFKA_TOPIC = 'orders', VALUE_FORMAT = 'AVRO');

CREATE STREAM large_orders AS
  SELECT customer->email, quantity FROM orders WHERE quantity > 10;
