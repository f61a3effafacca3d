export {
  type CertificateAndKey,
  type CertificateRequest,
  certifyKey,
  createAuthority,
  issueCertificate,
  renewAuthority,
} from "./authority";
export { Credentials, type CredentialsOptions } from "./credentials";
export { type PemCredentials, pemOf } from "./secure-context";
export { distinguishedName } from "./distinguished-name";
export { type CertificateSummary } from "./key-entry";
export { pemText, type StoreFormat, storeFormatOf } from "./store-format";
export { openKeyStore, openTrustStore } from "./stores";
export { TlsError } from "./tls-error";
export {
  type ClientAuth,
  type KeyStoreSettings,
  type TlsSettings,
  tlsSettingsOf,
  type TrustStoreSettings,
} from "./tls-settings";
export { TrustedConnections } from "./trusted-connections";
