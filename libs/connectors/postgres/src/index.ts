import { postgresConnector } from "./postgres-connector";

export { postgresConnector };
export const plugins = [postgresConnector];
