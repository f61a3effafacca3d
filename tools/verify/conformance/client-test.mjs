import { check } from "../../support/suites/index.ts";
import { Skip } from "./harness.mjs";

/** Declares a case of a client. A client may report only at run time that it lacks a feature; CI checks the printed line. */
export function clientTest(client, name, work) {
  check(`${client.name}: ${name}`, async () => {
    try {
      return await work();
    } catch (error) {
      if (error instanceof Skip) return `SKIPPED ${client.name}: ${name}: ${error.message}`;
      throw error;
    }
  });
}
