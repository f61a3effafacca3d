export { catalog, type CatalogEntry, type ProblemId } from "./catalog";
export { type Diagnosis, diagnosis, type DoctorProblemId } from "./diagnoses";
export { finding, findingsFor, type HealthProblemId } from "./findings";
export { listed } from "./problem";
