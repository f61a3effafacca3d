export { withSerialization } from "./with-serialization";
