// Logins over TLS: records are written and read by a group.
import { assert, b64, readRecords } from "../harness.mjs";

const count = 500;

export const loginCases = ({ cluster, prefix, create, produce, run, out }, mechanisms) =>
  mechanisms.map((mechanism) => [
    `login: ${mechanism}`,
    async () => {
      const login = cluster.login(mechanism);
      const topic = await create(`${prefix}-${mechanism.toLowerCase()}`, 2);
      const records = Array.from({ length: count }, (_, i) => ({ k: b64(`${i}`), v: b64(`v-${i}`), h: [], p: i % 2 }));
      await produce(topic, records, { login });
      const file = out(`${topic}-out`);
      await run({ op: "consumeGroup", topic, group: topic, out: file, count, idleMs: 20_000, login }).finished;
      const read = new Set(readRecords(file).map(({ v }) => v)).size;
      assert(read === count, `${read} of ${count} records were read`);
    },
  ]);
