export { brokerRole, createBrokerRole } from "./broker-role";
export type { TieringOptions } from "./tiering/shared";
