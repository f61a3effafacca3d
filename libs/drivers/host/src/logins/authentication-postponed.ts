/** Credentials cannot be checked at the moment. The client may try again, so this is not reported to it as a failed authentication. */
export class AuthenticationPostponed extends Error {
  override name = "AuthenticationPostponed";
}
