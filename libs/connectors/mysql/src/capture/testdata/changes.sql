CREATE TABLE types (
  id INT PRIMARY KEY, y YEAR, tiny TINYINT UNSIGNED, big BIGINT, f FLOAT, price DECIMAL(21,10), bits BIT(10),
  day DATE, duration TIME(3), local DATETIME(6), zoned TIMESTAMP(2) NULL,
  place POINT, latin VARCHAR(10) CHARSET latin1, wide CHAR(100) CHARSET utf8mb4, fixed BINARY(3),
  size ENUM('s', 'größer') CHARSET utf8mb4, tags SET('a', 'b', 'c') CHARSET utf8mb4, doc JSON
);
INSERT INTO types VALUES (
  1, 2024, 255, -9223372036854775808, 0.5, -12345678901.0000000001, b'1000000101',
  '1969-12-31', '-100:00:00.25', '2024-02-29 12:00:00.000001', '2024-02-29 12:00:00.5',
  POINT(1.5, -2), 'café €', '😀', 0x01, 'größer', 'a,c', '{"a":[1,-70000,2.5,true,null,"é"]}'
);
CREATE TABLE orders (id INT PRIMARY KEY, note VARCHAR(100) CHARSET utf8mb4);
BEGIN;
INSERT INTO orders VALUES (1, 'one'), (2, 'two');
UPDATE orders SET note = NULL WHERE id = 1;
UPDATE orders SET id = 3 WHERE id = 2;
COMMIT;
ALTER TABLE orders ADD total INT NOT NULL AFTER id;
/*!80020 SET binlog_transaction_compression = ON */ /*M! SET GLOBAL log_bin_compress = ON, log_bin_compress_min_len = 10 */;
INSERT INTO orders VALUES (4, 40, REPEAT('x', 100));
DELETE FROM orders WHERE id = 1;
