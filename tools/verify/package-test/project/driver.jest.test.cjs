const { defineTests } = require("./driver-tests.cjs");

defineTests({ test, expect }, require("moldau/streams"));
