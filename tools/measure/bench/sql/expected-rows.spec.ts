import { ExpectedRows } from "./expected-rows";

const columns = ["bidder BIGINT", "since TIMESTAMP(3)", "bids BIGINT"];
const record = (fields: object) => ({
  key: Buffer.from("0000000000000007", "hex"),
  value: Buffer.from(JSON.stringify(fields)),
});

describe("ExpectedRows", () => {
  it("accepts each row as often as the model has it, in the form of either engine", () => {
    const row = [7, 2_000, 3];
    const expected = new ExpectedRows("q5", columns, [row, row]);
    expected.take(record({ SINCE: 2_000, BIDS: 3 }));
    expect(expected.missing).toBe("7,2000,3");
    expected.take(record({ since: "1970-01-01 00:00:02", bids: 3 }));
    expect(expected.missing).toBeUndefined();
    expect(() => expected.take(record({ SINCE: 2_000, BIDS: 3 }))).toThrow("q5 wrote a wrong or duplicate row");
  });

  it("rejects a row with another value", () => {
    const expected = new ExpectedRows("q5", columns, [[7, 2_000, 3]]);
    expect(() => expected.take(record({ SINCE: 2_000, BIDS: 4 }))).toThrow("7,2000,4");
  });
});
