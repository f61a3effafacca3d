// A pipeline from HTTP to HTTP with generated traffic: REST proxy, SQL, a streams application, a job queue and an HTTP sink.
// Without arguments it runs everything. Arguments select parts, so that each can have its own process.
import { terminationSignal } from "moldau/client";
import { findPlatform } from "./platform";
import { setup } from "./setup";
import { billing, cashier, mailer, shop } from "./stages";

const stages = { shop, billing, cashier, mailer };
const parts = ["setup", ...Object.keys(stages)];

async function main(wanted: string[]): Promise<void> {
  const unknown = wanted.find((name) => !parts.includes(name));
  if (unknown !== undefined) throw new Error(`${unknown} is not one of ${parts.join(", ")}`);
  const platform = await findPlatform();
  if (wanted.includes("setup")) {
    await setup(platform);
    console.log("the pipeline is set up");
  }
  const signal = terminationSignal();
  await Promise.all(
    Object.entries(stages).flatMap(([name, run]) => (wanted.includes(name) ? [run(platform, signal)] : [])),
  );
}

main(process.argv.length > 2 ? process.argv.slice(2) : parts).catch((error: Error) => {
  console.error(error.message);
  process.exit(1);
});
