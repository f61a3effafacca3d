// The 22 questions of TPC-H with their validation parameters. They have the structure of the specification, with its subqueries.
const NET = "l_extendedprice * (1 - l_discount)";

const during = (column: string, start: string, length: string) =>
  `${column} >= DATE '${start}' AND ${column} < DATE '${start}' + INTERVAL '${length}'`;
const ORDERED = "c_custkey = o_custkey AND l_orderkey = o_orderkey";
const IN_EUROPE =
  "p_partkey = ps_partkey AND s_suppkey = ps_suppkey AND s_nationkey = n_nationkey AND n_regionkey = r_regionkey AND r_name = 'EUROPE'";
const GERMAN_STOCK =
  "partsupp, supplier, nation WHERE ps_suppkey = s_suppkey AND s_nationkey = n_nationkey AND n_name = 'GERMANY'";
const TWO_YEARS = "BETWEEN DATE '1995-01-01' AND DATE '1996-12-31'";
const OTHER_LINE = "SELECT * FROM lineitem b WHERE b.l_orderkey = a.l_orderkey AND b.l_suppkey <> a.l_suppkey";
const HAS_CODE = "SUBSTRING(c_phone FROM 1 FOR 2) IN ('13', '31', '23', '29', '30', '18', '17')";

function flown({ brand, size, quantity }: Record<"brand" | "size" | "quantity", number>, containers: string): string {
  return `(p_partkey = l_partkey AND p_brand = 'Brand#${brand}' AND p_container IN ('${containers.replaceAll(",", "', '")}')
    AND l_quantity BETWEEN ${quantity} AND ${quantity} + 10 AND p_size BETWEEN 1 AND ${size}
    AND l_shipmode IN ('AIR', 'AIR REG') AND l_shipinstruct = 'DELIVER IN PERSON')`;
}

const SELECTS: readonly string[] = [
  `SELECT l_returnflag, l_linestatus, SUM(l_quantity) AS units, SUM(l_extendedprice) AS gross, SUM(${NET}) AS net,
    SUM(${NET} * (1 + l_tax)) AS taxed, AVG(l_quantity) AS mean_units, AVG(l_extendedprice) AS mean_price,
    AVG(l_discount) AS mean_discount, COUNT(*) FROM lineitem WHERE l_shipdate <= DATE '1998-12-01' - INTERVAL '90' DAY GROUP BY 1, 2`,
  `SELECT s_acctbal, s_name, n_name, p_partkey, p_mfgr, s_address, s_phone, s_comment FROM part, supplier, partsupp, nation, region
    WHERE ${IN_EUROPE} AND p_size = 15 AND p_type LIKE '%BRASS'
    AND ps_supplycost = (SELECT MIN(ps_supplycost) FROM partsupp, supplier, nation, region WHERE ${IN_EUROPE})`,
  `SELECT l_orderkey, SUM(${NET}), o_orderdate, o_shippriority FROM customer, orders, lineitem WHERE ${ORDERED}
    AND c_mktsegment = 'BUILDING' AND o_orderdate < DATE '1995-03-15' AND l_shipdate > DATE '1995-03-15' GROUP BY 1, 3, 4`,
  `SELECT o_orderpriority, COUNT(*) FROM orders WHERE ${during("o_orderdate", "1993-07-01", "3 months")}
    AND EXISTS (SELECT * FROM lineitem WHERE l_orderkey = o_orderkey AND l_commitdate < l_receiptdate) GROUP BY 1`,
  `SELECT n_name, SUM(${NET}) FROM customer, orders, lineitem, supplier, nation, region WHERE ${ORDERED} AND l_suppkey = s_suppkey
    AND c_nationkey = s_nationkey AND s_nationkey = n_nationkey AND n_regionkey = r_regionkey AND r_name = 'ASIA'
    AND ${during("o_orderdate", "1994-01-01", "1 year")} GROUP BY 1`,
  `SELECT SUM(l_extendedprice * l_discount) FROM lineitem WHERE ${during("l_shipdate", "1994-01-01", "1 year")}
    AND l_discount BETWEEN 0.06 - 0.01 AND 0.06 + 0.01 AND l_quantity < 24`,
  `SELECT seller, buyer, shipped, SUM(net) FROM (
    SELECT a.n_name AS seller, b.n_name AS buyer, EXTRACT(YEAR FROM l_shipdate) AS shipped, ${NET} AS net
    FROM supplier, lineitem, orders, customer, nation a, nation b
    WHERE ${ORDERED} AND s_suppkey = l_suppkey AND s_nationkey = a.n_nationkey AND c_nationkey = b.n_nationkey AND l_shipdate ${TWO_YEARS}
    AND (a.n_name = 'FRANCE' AND b.n_name = 'GERMANY' OR a.n_name = 'GERMANY' AND b.n_name = 'FRANCE')) trade GROUP BY 1, 2, 3`,
  `SELECT placed, SUM(CASE WHEN seller = 'BRAZIL' THEN net ELSE 0 END) / SUM(net) FROM (
    SELECT EXTRACT(YEAR FROM o_orderdate) AS placed, ${NET} AS net, b.n_name AS seller
    FROM part, supplier, lineitem, orders, customer, nation a, nation b, region
    WHERE ${ORDERED} AND p_partkey = l_partkey AND s_suppkey = l_suppkey AND c_nationkey = a.n_nationkey AND a.n_regionkey = r_regionkey
    AND s_nationkey = b.n_nationkey AND r_name = 'AMERICA' AND o_orderdate ${TWO_YEARS} AND p_type = 'ECONOMY ANODIZED STEEL') sales GROUP BY 1`,
  `SELECT n_name, placed, SUM(margin) FROM (
    SELECT n_name, EXTRACT(YEAR FROM o_orderdate) AS placed, ${NET} - ps_supplycost * l_quantity AS margin
    FROM part, supplier, lineitem, partsupp, orders, nation WHERE s_suppkey = l_suppkey AND ps_suppkey = l_suppkey AND ps_partkey = l_partkey
    AND p_partkey = l_partkey AND o_orderkey = l_orderkey AND s_nationkey = n_nationkey AND p_name LIKE '%green%') margins GROUP BY 1, 2`,
  `SELECT c_custkey, c_name, SUM(${NET}), c_acctbal, n_name, c_address, c_phone, c_comment FROM customer, orders, lineitem, nation
    WHERE ${ORDERED} AND ${during("o_orderdate", "1993-10-01", "3 months")} AND l_returnflag = 'R' AND c_nationkey = n_nationkey
    GROUP BY 1, 2, 4, 5, 6, 7, 8`,
  `SELECT ps_partkey, SUM(ps_supplycost * ps_availqty) FROM ${GERMAN_STOCK} GROUP BY 1
    HAVING SUM(ps_supplycost * ps_availqty) > (SELECT SUM(ps_supplycost * ps_availqty) * 0.0001 FROM ${GERMAN_STOCK})`,
  `SELECT l_shipmode, SUM(CASE WHEN o_orderpriority IN ('1-URGENT', '2-HIGH') THEN 1 ELSE 0 END) AS urgent,
    SUM(CASE WHEN o_orderpriority NOT IN ('1-URGENT', '2-HIGH') THEN 1 ELSE 0 END) AS ordinary FROM orders, lineitem
    WHERE o_orderkey = l_orderkey AND l_shipmode IN ('MAIL', 'SHIP') AND l_commitdate < l_receiptdate AND l_shipdate < l_commitdate
    AND ${during("l_receiptdate", "1994-01-01", "1 year")} GROUP BY 1`,
  `SELECT placed, COUNT(*) FROM (SELECT c_custkey, COUNT(o_orderkey) FROM customer
    LEFT OUTER JOIN orders ON c_custkey = o_custkey AND o_comment NOT LIKE '%special%requests%' GROUP BY 1) AS counts (id, placed) GROUP BY 1`,
  `SELECT 100.00 * SUM(CASE WHEN p_type LIKE 'PROMO%' THEN ${NET} ELSE 0 END) / SUM(${NET}) FROM lineitem, part
    WHERE l_partkey = p_partkey AND ${during("l_shipdate", "1995-09-01", "1 month")}`,
  `WITH sales (id, net) AS (SELECT l_suppkey, SUM(${NET}) FROM lineitem WHERE ${during("l_shipdate", "1996-01-01", "3 months")} GROUP BY 1)
    SELECT s_suppkey, s_name, s_address, s_phone, net FROM supplier, sales WHERE s_suppkey = id AND net = (SELECT MAX(net) FROM sales)`,
  `SELECT p_brand, p_type, p_size, COUNT(DISTINCT ps_suppkey) FROM partsupp, part WHERE p_partkey = ps_partkey AND p_brand <> 'Brand#45'
    AND p_type NOT LIKE 'MEDIUM POLISHED%' AND p_size IN (49, 14, 23, 45, 19, 3, 36, 9)
    AND ps_suppkey NOT IN (SELECT s_suppkey FROM supplier WHERE s_comment LIKE '%Customer%Complaints%') GROUP BY 1, 2, 3`,
  `SELECT SUM(l_extendedprice) / 7.0 FROM lineitem, part WHERE p_partkey = l_partkey AND p_brand = 'Brand#23' AND p_container = 'MED BOX'
    AND l_quantity < (SELECT 0.2 * AVG(l_quantity) FROM lineitem WHERE l_partkey = p_partkey)`,
  `SELECT c_name, c_custkey, o_orderkey, o_orderdate, o_totalprice, SUM(l_quantity) FROM customer, orders, lineitem WHERE ${ORDERED}
    AND o_orderkey IN (SELECT l_orderkey FROM lineitem GROUP BY 1 HAVING SUM(l_quantity) > 300) GROUP BY 1, 2, 3, 4, 5`,
  `SELECT SUM(${NET}) FROM lineitem, part WHERE ${flown({ brand: 12, size: 5, quantity: 1 }, "SM CASE,SM BOX,SM PACK,SM PKG")}
    OR ${flown({ brand: 23, size: 10, quantity: 10 }, "MED BAG,MED BOX,MED PKG,MED PACK")}
    OR ${flown({ brand: 34, size: 15, quantity: 20 }, "LG CASE,LG BOX,LG PACK,LG PKG")}`,
  `SELECT s_name, s_address FROM supplier, nation WHERE s_nationkey = n_nationkey AND n_name = 'CANADA' AND s_suppkey IN (
    SELECT ps_suppkey FROM partsupp WHERE ps_partkey IN (SELECT p_partkey FROM part WHERE p_name LIKE 'forest%') AND ps_availqty > (
    SELECT 0.5 * SUM(l_quantity) FROM lineitem WHERE l_partkey = ps_partkey AND l_suppkey = ps_suppkey AND ${during("l_shipdate", "1994-01-01", "1 year")}))`,
  `SELECT s_name, COUNT(*) FROM supplier, lineitem a, orders, nation WHERE s_suppkey = l_suppkey AND o_orderkey = l_orderkey
    AND o_orderstatus = 'F' AND l_receiptdate > l_commitdate AND s_nationkey = n_nationkey AND n_name = 'SAUDI ARABIA'
    AND EXISTS (${OTHER_LINE}) AND NOT EXISTS (${OTHER_LINE} AND b.l_receiptdate > b.l_commitdate) GROUP BY 1`,
  `SELECT code, COUNT(*), SUM(c_acctbal) FROM (SELECT SUBSTRING(c_phone FROM 1 FOR 2) AS code, c_acctbal FROM customer WHERE ${HAS_CODE}
    AND c_acctbal > (SELECT AVG(c_acctbal) FROM customer WHERE c_acctbal > 0 AND ${HAS_CODE})
    AND NOT EXISTS (SELECT * FROM orders WHERE o_custkey = c_custkey)) idle GROUP BY 1`,
];

/** By the number of the query. The others have one row. */
const ENDINGS: Readonly<Record<number, string>> = {
  1: "1, 2",
  2: "1 DESC, 3, 2, 4 LIMIT 100",
  3: "2 DESC, 3 LIMIT 10",
  4: "1",
  5: "2 DESC",
  7: "1, 2, 3",
  8: "1",
  9: "1, 2 DESC",
  10: "3 DESC LIMIT 20",
  11: "2 DESC",
  12: "1",
  13: "2 DESC, 1 DESC",
  15: "1",
  16: "4 DESC, 1, 2, 3",
  18: "5 DESC, 4 LIMIT 100",
  20: "1",
  21: "2 DESC, 1 LIMIT 100",
  22: "1",
};

export const TPCH_QUERIES: readonly string[] = SELECTS.map((select, index) =>
  ENDINGS[index + 1] ? `${select} ORDER BY ${ENDINGS[index + 1]}` : select,
);
