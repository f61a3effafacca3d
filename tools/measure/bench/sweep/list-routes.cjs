// Loaded into the servers (NODE_OPTIONS=--require …): appends the routes of each HTTP service to the file ROUTES_FILE, as a line of JSON.
"use strict";
const { subscribe } = require("node:diagnostics_channel");
const { appendFileSync } = require("node:fs");

subscribe("moldau.http.routes", (routes) => {
  appendFileSync(process.env.ROUTES_FILE, `${JSON.stringify(routes.map(({ method, path }) => `${method} ${path}`))}\n`);
});
