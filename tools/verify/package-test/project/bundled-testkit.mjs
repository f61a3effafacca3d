// Bundled, and run in the project.
import * as client from "moldau/client";
import * as serdes from "moldau/serdes";
import * as testkit from "moldau/testkit";
import { roundTrip } from "./round-trip.cjs";

void roundTrip({ client, serdes, testkit }).then(console.log);
