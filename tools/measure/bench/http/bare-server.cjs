// The least that an HTTP server can do for a consumer: it responds with `JSON.stringify` of records that are already in its memory.
// It gets them in a message, and responds to that with its port.
"use strict";
const { createServer } = require("node:http");

process.once("message", (records) => {
  const server = createServer((_request, response) => response.end(JSON.stringify(records)));
  server.listen(0, "127.0.0.1", () => process.send(server.address().port));
});
