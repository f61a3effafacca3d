import { defineSource, Schemas } from "moldau/connect";

const valueSchema = Schemas.struct({ n: Schemas.int32() });

export default defineSource({
  name: "Three",
  async *read() {
    yield [1, 2, 3].map((n) => ({ topic: "numbers", value: { n }, valueSchema }));
  },
});
