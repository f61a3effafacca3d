// A pipeline from HTTP to HTTP with generated traffic: REST proxy, SQL, a streams application, a job queue and an HTTP sink.
// Without arguments it runs these. Arguments select parts, including those of the shop's back office.
import { terminationSignal } from "moldau/client";
import { analytics, clerk, dashboard, mailbox } from "./back-office";
import { findPlatform } from "./platform";
import { setup } from "./setup";
import { billing, cashier, mailer, shop } from "./stages";

const checkout = { shop, billing, cashier, mailer };
const stages = { ...checkout, analytics, clerk, dashboard, mailbox };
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

main(process.argv.length > 2 ? process.argv.slice(2) : ["setup", ...Object.keys(checkout)]).catch((error: Error) => {
  console.error(error.message);
  process.exit(1);
});
