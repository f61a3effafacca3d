// The counterpart of Application.java, for a bundle with the library of a release. It runs until its standard input ends.
import { KafkaStreams } from "@moldau/streams";
import { buildTopology } from "../scenario/build-topology";
import { APPLICATION_ID } from "../scenario/scenario";
import { APPLICATION } from "./scenario";

const [bootstrap, stateDir] = process.argv.slice(2) as [string, string];
const streams = new KafkaStreams(buildTopology(APPLICATION), {
  applicationId: APPLICATION_ID,
  bootstrap: bootstrap.split(","),
  stateDir,
  processingGuarantee: "exactly_once_v2",
});
process.stdin.on("end", () => void streams.close()).resume();
void streams.start();
