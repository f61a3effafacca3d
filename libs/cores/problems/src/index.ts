export { catalog, type CatalogEntry } from "./catalog";
export { STREAMS_WARNINGS } from "./declarations/streams-warnings";
export { resetAdvice } from "./declarations/workload-incidents";
export { type Diagnosis, diagnosis } from "./diagnoses";
export { finding, findingsFor } from "./findings";
export { incident, type IncidentId, incidentIdOf, incidentKeyOf } from "./incidents";
export { mirrorNote, mirrorNotes } from "./notes";
export { obstacle } from "./obstacles";
export { listed } from "./problem";
