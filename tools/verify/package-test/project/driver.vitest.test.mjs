import * as streams from "moldau/streams";
import { expect, test } from "vitest";
import { defineTests } from "./driver-tests.cjs";

defineTests({ test, expect }, streams);
