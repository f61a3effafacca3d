import { defineFunction } from "moldau/sql";

export default defineFunction({ name: "TWICE", parameters: ["n INT"], returns: "INT", evaluate: (n) => 2 * n });
