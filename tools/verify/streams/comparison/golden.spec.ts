// The digests are those of Java's results. `npm run verify -- streams-comparison --write-golden` records them.
import { generateScenario } from "../scenario/generate";
import { digestOf } from "./compare";
import { runScenario } from "./own-driver";
import digests from "./testdata/java-digests.json";

it("gives the descriptions, outputs, timestamps and changelog bytes of Kafka Streams", () => {
  const seeds = Object.entries(digests);
  const different = seeds.filter(([seed, digest]) => digestOf(runScenario(generateScenario(Number(seed)))) !== digest);
  expect(different.map(([seed]) => `npm run verify -- streams-comparison --seed ${seed}`)).toEqual([]);
  expect(seeds.length).toBeGreaterThan(100);
});
