// npm run verify -- conformance: real clients against a cluster in each deployment mode.
import { declareClients } from "./declare-clients.mjs";
import { options } from "./options";
import { declareServices } from "./services/declare-services";

// The HTTP services have clients and clusters of their own, and run only if they are named.
const isOfService = (start: string) => /^(registry|rest)\b/.test(start);
const named = options.cases?.split(",");
if (named?.some(isOfService)) declareServices();
if (!named?.every(isOfService)) declareClients();
