export { createGatewayRole } from "./gateway-role";
export { BrokerSubscription } from "./subscriptions/broker-subscription";
export { FetchMarks } from "./subscriptions/fetch-marks";
