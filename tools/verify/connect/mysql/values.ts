// The binlog and the snapshot decode values independently, so each is the reference for the other.
import assert from "node:assert/strict";
import { parseJson, type Struct } from "@moldau/connect";
import type { Flavor, MysqlServer } from "../../../support/connect/mysql-server";
import { changeOf, takeRecords, withLocal } from "./local-task";
import { createDatabase, createTable, insertSamples, run, type Sample, samplesOf } from "./scenario";

const members = (count: number): string => Array.from({ length: count }, (_, index) => `'m${index}'`).join(",");
const digits = [0, 1, 2, 3, 4, 5, 6];

const charsets = {
  ...{
    latin2: "Vltava řeka",
    cp1250: "řeka",
    cp850: "größe",
    cp852: "řeka",
    cp866: "река",
    koi8r: "река",
    koi8u: "ріка",
  },
  ...{ greek: "ποτάμι", hebrew: "נהר", latin5: "ırmağı", latin7: "upė", cp1256: "نهر", cp1257: "upė", tis620: "แม่น้ำ" },
  ...{ sjis: "川かわ", cp932: "川①", ujis: "川かわ", eucjpms: "川かわ", euckr: "강", big5: "河流", gb2312: "河流" },
  ...{ ucs2: "řeka", utf16le: "ř😀", utf32: "ř😀", macce: "řeka", macroman: "größe", armscii8: "գետ", ascii: "river" },
};

function edgeSamples(flavor: Flavor): Sample[] {
  const own: Record<Flavor, Sample[]> = {
    mysql: [
      ["JSON", "JSON_ARRAY(REPEAT('x', 70000), 70000, -1, 1e0, JSON_OBJECT('k', 18446744073709551615))", "'{}'"],
      ["JSON", "JSON_ARRAY(-1.50, DATE'2020-02-03', TIMESTAMP'2020-02-03 04:05:06.7', TIME'-100:02:03.4')", "'null'"],
      ["JSON", "JSON_ARRAY(x'CAFE')", "'1.5e-30'"],
    ],
    mariadb: [
      ["INET6", "'2001:db8::'", "'::ffff:10.0.0.1'"],
      ["INET4", "'10.0.0.0'", "'0.0.0.0'"],
      ["TEXT COMPRESSED", "REPEAT('ab', 500)", "'short'"],
      ["VARCHAR(255) COMPRESSED CHARSET latin1", "REPEAT('é', 255)", "''"],
    ],
  };
  return [
    ...digits.map((n): Sample => [`TIME(${n})`, "'-00:00:00.987654'", "'-837:59:58.123456'"]),
    ...digits.map((n): Sample => [`DATETIME(${n})`, "'1969-12-31 23:59:58.123456'", "'2024-02-29 00:00:00.000001'"]),
    ...[1, 8, 9, 10, 18, 19].map((n): Sample => [
      `DECIMAL(${2 * n},${n})`,
      `-${"7".repeat(n)}.${"1".padStart(n, "0")}`,
      "0",
    ]),
    ...Object.entries(charsets).map(([name, text]): Sample => [`VARCHAR(20) CHARSET ${name}`, `'${text}'`, "''"]),
    ["DECIMAL(4,4)", "-0.0001", "0"],
    ["DECIMAL(6,2) ZEROFILL", "1.5", "0"],
    ["BIGINT UNSIGNED", "18446744073709551615", "9007199254740992"],
    ["FLOAT", "16777216", "1.2345678e-30"],
    ["DOUBLE(10,2)", "0.1", "-12345678.99"],
    ["YEAR", "0", "2000"],
    ["BLOB", "REPEAT(0xFB, 251)", "0xFE"],
    [
      "VARCHAR(40) CHARSET latin1",
      `x'${Buffer.from(Array.from({ length: 32 }, (_, i) => 0x80 + i)).toString("hex")}'`,
      "'ÿ'",
    ],
    ["CHAR(255) CHARSET utf32", "'a '", "REPEAT('😀', 255)"],
    [`ENUM(${members(300)})`, "'m299'", "'invalid'"],
    [`SET(${members(64)})`, "'m0,m31,m32,m63'", "''"],
    ["ENUM('a,b','é','it''s') CHARSET latin1 DEFAULT 'it''s'", "'a,b'", "'é'"],
    ["BINARY(3) DEFAULT 'a'", "''", "'abc'"],
    ...own[flavor],
  ];
}

const COMPRESSION: Record<Flavor, { on: string[]; off: string[] }> = {
  mysql: { on: ["SET binlog_transaction_compression = ON"], off: [] },
  mariadb: {
    on: ["SET GLOBAL log_bin_compress = ON, log_bin_compress_min_len = 10"],
    off: ["SET GLOBAL log_bin_compress = OFF"],
  },
};

export async function checkValues(server: MysqlServer): Promise<string> {
  const tables = Object.entries({ ...samplesOf(server.flavor), edges: edgeSamples(server.flavor) });
  const inserts = (firstId: number): string[] => tables.map(([name, samples]) => insertSamples(name, samples, firstId));
  await createDatabase(server, "vals", [...tables.map(([name, samples]) => createTable(name, samples)), ...inserts(1)]);
  const config = {
    "bigint.unsigned.handling.mode": "precise",
    "decimal.handling.mode": "string",
    "zero.date.handling.mode": "substitute",
  };
  return withLocal(server, "vals", { config }, async (task) => {
    const snapshot = await takeRecords(task, 3 * tables.length);
    const { on, off } = COMPRESSION[server.flavor];
    await run(server, ["USE vals", ...inserts(11), ...on, ...inserts(21), ...off]);
    let values = 0;
    for (const record of await takeRecords(task, 6 * tables.length)) {
      const row = changeOf(record).after!;
      const isSameRow = (other: Struct): boolean => other.id === Number(row.id) % 10;
      const reference = snapshot.find((each) => each.topic === record.topic && isSameRow(changeOf(each).after!))!;
      assert.deepEqual(record.valueSchema, reference.valueSchema);
      tables
        .find(([name]) => record.topic.endsWith(`.${name}`))![1]
        .forEach(([type], index) => {
          const [actual, expected] = [row, changeOf(reference).after!].map((each) =>
            normalize(type, each[`c${index}`]),
          );
          assert.deepEqual({ type, value: actual }, { type, value: expected });
          values++;
        });
    }
    return `${values} values are equal in the snapshot, the binlog and the compressed binlog`;
  });
}

/** As in Debezium, the two sources differ in the spaces of JSON and in the trailing zeros of a TIMESTAMP. */
function normalize(type: string, value: unknown): unknown {
  if (typeof value !== "string") return value;
  if (type === "JSON") return parseJson(value);
  return type.startsWith("TIMESTAMP") ? value.replace(/\.0+Z$|(\.\d*[1-9])0+Z$/, "$1Z") : value;
}

/** One transaction of about 200 MB, with a row that spans several packets. */
export async function checkLargeTransaction(server: MysqlServer): Promise<string> {
  const [ROWS, ROW_BYTES, LARGE_BYTES] = [4096, 50_000, 17_000_000];
  await server.query("SET GLOBAL max_allowed_packet = 67108864");
  await createDatabase(server, "large", [
    "CREATE TABLE t (id INT AUTO_INCREMENT PRIMARY KEY, data LONGBLOB)",
    `INSERT INTO t (data) VALUES (REPEAT('l', ${LARGE_BYTES}))`,
  ]);
  return withLocal(server, "large", {}, async (task) => {
    const sizeOf = (row: Struct | null): number => (row!.data as Buffer).length;
    assert.equal(sizeOf(changeOf((await takeRecords(task, 1))[0]!).after), LARGE_BYTES);
    const factors = Array.from({ length: Math.log2(ROWS) }, (_, index) => `(SELECT 1 UNION SELECT 2) f${index}`);
    await run(server, [
      "BEGIN",
      `INSERT INTO large.t (data) SELECT REPEAT('x', ${ROW_BYTES}) FROM ${factors.join(", ")}`,
      "DELETE FROM large.t WHERE id = 1",
      "COMMIT",
    ]);
    const bytesInUse = (): number => process.memoryUsage().heapUsed + process.memoryUsage().arrayBuffers;
    const baseline = bytesInUse();
    let [rows, growth] = [0, 0];
    for (;;) {
      const change = changeOf((await task.take(1))[0]!) as ReturnType<typeof changeOf> | null;
      if (change?.op === "d") {
        assert.deepEqual([rows, sizeOf(change.before)], [ROWS, LARGE_BYTES]);
        break;
      }
      if (change && rows++ % 100 === 0) growth = Math.max(growth, bytesInUse() - baseline);
    }
    assert.ok(growth < (ROWS * ROW_BYTES) / 2, `The memory grew by ${growth} bytes.`);
    await server.query("DROP DATABASE large");
    return `${Math.round((ROWS * ROW_BYTES) / 1e6)} MB in one transaction; memory grew by ${Math.round(growth / 1e6)} MB`;
  });
}
