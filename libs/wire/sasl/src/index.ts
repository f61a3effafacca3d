export { type ClientLogin, saslClient } from "./client";
export { tokenHmac } from "./delegation-token";
export { JaasError, type JaasModule, plainAccounts, readJaas, readJaasFile } from "./jaas";
export { checkSignature, readKeySet, type VerificationKey } from "./jwt/key-set";
export { readToken, type SignedToken } from "./jwt/signed-token";
export { accountOfToken, type TokenRules } from "./jwt/token-claims";
export { LoginError, type Mechanism, mechanisms, type SaslClient, type ScramMechanism } from "./mechanism";
export { oauthServer } from "./oauth-server";
export { type PlainLogin, plainServer, readPlain, writePlain } from "./plain";
export {
  credentialOf,
  fits,
  hashOf,
  isSame,
  keyLengthOf,
  saltPassword,
  saltPasswordInBackground,
  SCRAM_ITERATIONS_MAX,
  SCRAM_ITERATIONS_MIN,
  type ScramCredential,
} from "./scram/scram-credential";
export { decoyCredential, type ScramAccount, scramServer, type ScramServerOptions } from "./scram/scram-server";
export { type Account, type Refused, refused, type SaslServer, type ServerStep } from "./server";
