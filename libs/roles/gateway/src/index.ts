export { createGatewayRole, gatewayRole } from "./gateway-role";
