// URLs, columns and defaults that the Java connectors accept.
import assert from "node:assert/strict";
import { type Struct, testSink, testSource } from "@moldau/connect";
import { jdbcSink, jdbcSource } from "@moldau/connectors-jdbc";
import { freePort } from "@moldau/e2e-support";
import type { Checks } from "../../../support/suites";
import { rowsOf, type Subject } from "./subject";

export const formChecks: Checks<Subject> = {
  async "the sink takes the second host, and creates a key of five strings"(subject) {
    const url = subject.config["connection.url"]!.replace("//", `//127.0.0.1:${await freePort()},`);
    const sink = await testSink(jdbcSink, {
      config: { ...subject.config, "connection.url": url, "pk.mode": "record_value", "auto.create": true },
    });
    await sink
      .put([{ topic: "long_key", value: { a: "1", b: "2", c: "3", d: "4", e: "5" } }])
      .finally(() => sink.close());
    assert.deepEqual(await rowsOf(subject, "SELECT * FROM long_key"), ["1|2|3|4|5"]);
  },

  async "the source needs neither a database nor a column, and reads points and zero dates"(subject) {
    await subject.query(
      subject.isPostgres
        ? "CREATE TABLE places (id serial, at point, day date); INSERT INTO places (at) VALUES (point(1, 2))"
        : "SET sql_mode = ''; CREATE TABLE places (id int AUTO_INCREMENT KEY, at point, day date NOT NULL); INSERT INTO places (at) VALUES (point(1, 2))",
    );
    const url = subject.config["connection.url"]!.replace(/\w+$/, "?zeroDateTimeBehavior=convertToNull");
    const source = await testSource(jdbcSource, {
      config: { ...subject.config, "connection.url": url, mode: "incrementing", "table.include.list": ".*\\.plac.s" },
    });
    const [record] = await source.take(1).finally(() => source.close());
    const at = subject.isPostgres ? "(1,2)" : Buffer.from("000000000101000000000000000000f03f0000000000000040", "hex");
    assert.deepEqual([record!.value as Struct, record!.sourceOffset], [{ id: 1, at, day: null }, { incrementing: 1 }]);
  },
};
