import { KafkaError } from "@moldau/base";
import { accountsProblem, type MetadataImage } from "@moldau/metadata";
import { type ApiError, apiError } from "../decision";

/** Returns an error if the metadata log may not contain ACLs, SCRAM credentials and delegation tokens yet. */
export function securityTooOld(image: Pick<MetadataImage, "features">): ApiError | undefined {
  const problem = accountsProblem(image);
  return problem === undefined ? undefined : apiError(KafkaError.UNSUPPORTED_VERSION, problem);
}
