import * as fc from "fast-check";
import { MysqlGtidSet, parseGtidSet } from "./gtids";

const uuid = "3e11fa47-71ca-11e1-9e33-c80aa9429562";

test("a MySQL set has exactly the numbers that were added, in any order, as the fewest intervals", async () => {
  await fc.assert(
    fc.property(fc.array(fc.integer({ min: 1, max: 30 }), { minLength: 1, maxLength: 40 }), (numbers) => {
      const set = new MysqlGtidSet("");
      for (const number of numbers) set.add({ origin: uuid, number: BigInt(number), text: "" });
      const sorted = [...new Set(numbers)].sort((a, b) => a - b);
      const lasts = sorted.filter((number) => !sorted.includes(number + 1));
      const intervals = sorted
        .filter((number) => !sorted.includes(number - 1))
        .map((first, index) => (first === lasts[index] ? first : `${first}-${lasts[index]}`));
      expect(String(set)).toBe([uuid, ...intervals].join(":"));
    }),
    { seed: 1 },
  );
});

test("sets are read as the servers and Debezium write them", () => {
  expect(String(parseGtidSet(`${uuid.toUpperCase()}:1-3:tag:5,\n${uuid}:4-4`, "mysql"))).toBe(
    `${uuid}:1-4,${uuid}:tag:5`,
  );
  expect(String(parseGtidSet("0-2-40,0-1-34,7-1-18446744073709551615", "mariadb"))).toBe(
    "0-2-40,7-1-18446744073709551615",
  );
  expect(() => parseGtidSet("0-1-34", "mysql")).toThrow("not a GTID set of MySQL");
});
