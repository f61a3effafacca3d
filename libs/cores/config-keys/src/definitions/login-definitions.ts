import type { KeyDeclarations } from "./definition";
import { javaClass } from "./java-classes";

const low = { importance: "low" } as const;
const high = { importance: "high" } as const;
const perBroker = { mode: "per-broker" } as const;

const noKerberos = "Kerberos is not supported";
const betweenNodes = "nodes authenticate each other with certificates or passwords";

const OAUTH = "org.apache.kafka.common.security.oauthbearer";
const validators = [
  `${OAUTH}.OAuthBearerValidatorCallbackHandler`,
  `${OAUTH}.secured.OAuthBearerValidatorCallbackHandler`,
  "org.apache.kafka.common.security.plain.internals.PlainServerCallbackHandler",
  "org.apache.kafka.common.security.scram.internals.ScramServerCallbackHandler",
];

/**
 * Keys about logins. Each may be given for one listener, as `listener.name.NAME.KEY`, and most for one of its mechanisms, as
 * `listener.name.NAME.MECHANISM.KEY`. Source: SaslConfigs, BrokerSecurityConfigs.
 */
export const loginRows = {
  "sasl.enabled.mechanisms": {
    type: "list",
    default: ["GSSAPI"],
    documentation:
      "The enabled SASL mechanisms: PLAIN, SCRAM-SHA-256, SCRAM-SHA-512, OAUTHBEARER. " +
      "Kafka's default, GSSAPI (Kerberos), is not supported, so SASL listeners require this key.",
    ...perBroker,
  },
  "sasl.jaas.config": {
    type: "password",
    documentation:
      'The JAAS login module for a listener and a mechanism. For PLAIN it lists the users: user_NAME="password".',
    ...perBroker,
  },
  "sasl.server.callback.handler.class": {
    type: "class",
    documentation: "Java class that verifies SASL credentials.",
    check: javaClass(
      validators,
      "for passwords, create SCRAM users (moldau user); for tokens, set sasl.oauthbearer.jwks.endpoint.url",
    ),
    inert: "the behavior of Kafka's own classes is built in",
  },
  "sasl.server.max.receive.size": {
    type: "int",
    default: 524_288,
    documentation: "Maximum size of a request before the client has authenticated.",
  },
  "sasl.oauthbearer.expected.audience": {
    type: "list",
    default: [],
    documentation: "The accepted audiences (aud); a token must name at least one. * accepts any audience.",
    ...high,
  },
  "sasl.oauthbearer.expected.issuer": {
    type: "string",
    documentation: "The issuer (iss) that a token must name.",
    ...high,
  },
  "sasl.oauthbearer.allow.unverified.audience": {
    type: "boolean",
    default: false,
    documentation:
      "Whether sasl.oauthbearer.expected.audience may be omitted. Tokens for other services are then accepted.",
  },
  "sasl.oauthbearer.allow.unverified.issuer": {
    type: "boolean",
    default: false,
    documentation:
      "Whether sasl.oauthbearer.expected.issuer may be omitted. " +
      "Tokens of all issuers that share the keys are then accepted.",
  },
  "sasl.oauthbearer.jwks.endpoint.url": {
    type: "string",
    documentation: "URL of the JSON Web Key Set (JWKS) with the keys that sign tokens: https:// or file:.",
  },
  "sasl.oauthbearer.jwks.endpoint.refresh.ms": {
    type: "long",
    default: 3_600_000,
    documentation: "How often the JWKS is refreshed.",
    ...low,
  },
  "sasl.oauthbearer.jwks.endpoint.retry.backoff.ms": {
    type: "long",
    default: 100,
    documentation: "Initial backoff after a failed attempt to fetch the JWKS.",
    ...low,
  },
  "sasl.oauthbearer.jwks.endpoint.retry.backoff.max.ms": {
    type: "long",
    default: 10_000,
    documentation: "Maximum backoff between retries.",
    ...low,
  },
  "sasl.oauthbearer.clock.skew.seconds": {
    type: "int",
    default: 30,
    documentation: "Allowed clock skew between the token issuer and this node.",
    ...low,
  },
  "sasl.oauthbearer.scope.claim.name": {
    type: "string",
    default: "scope",
    documentation: "The token claim that holds the scopes.",
    ...low,
    inert: "authorization does not use scopes",
  },
  "sasl.oauthbearer.sub.claim.name": {
    type: "string",
    default: "sub",
    documentation: "The token claim that holds the username.",
    ...low,
  },
  "principal.builder.class": {
    type: "class",
    default: `org.apache.kafka.common.security.authenticator.DefaultKafkaPrincipalBuilder`,
    documentation: "Java class that builds principals.",
    ...perBroker,
    check: javaClass(
      ["org.apache.kafka.common.security.authenticator.DefaultKafkaPrincipalBuilder"],
      "ssl.principal.mapping.rules and sasl.oauthbearer.sub.claim.name determine the principal",
    ),
    inert: "the behavior of Kafka's own class is built in",
  },
  "delegation.token.secret.key": {
    type: "password",
    documentation:
      "Secret that signs delegation tokens. It must be the same on all nodes; " +
      "without it, delegation tokens are disabled.",
  },
  "delegation.token.max.lifetime.ms": {
    type: "long",
    default: 604_800_000,
    documentation: "Maximum lifetime of a delegation token, after which it cannot be renewed.",
    min: 1,
  },
  "delegation.token.expiry.time.ms": {
    type: "long",
    default: 86_400_000,
    documentation: "How long a delegation token is valid without renewal.",
    min: 1,
  },
  "delegation.token.expiry.check.interval.ms": {
    type: "long",
    default: 3_600_000,
    documentation: "How often expired tokens are removed.",
    ...low,
    min: 1,
  },

  "sasl.kerberos.principal.to.local.rules": {
    type: "list",
    default: ["DEFAULT"],
    documentation: "Rules that map Kerberos principals to short names.",
    ...perBroker,
    inert: noKerberos,
  },
  "sasl.kerberos.service.name": {
    type: "string",
    documentation: "Kerberos principal name that Kafka runs as.",
    ...perBroker,
    inert: noKerberos,
  },
  "sasl.kerberos.kinit.cmd": {
    type: "string",
    default: "/usr/bin/kinit",
    documentation: "Path of the Kerberos kinit command.",
    ...perBroker,
    inert: noKerberos,
  },
  "sasl.kerberos.min.time.before.relogin": {
    type: "long",
    default: 60_000,
    documentation: "Minimum time between Kerberos login attempts.",
    ...perBroker,
    inert: noKerberos,
  },
  "sasl.kerberos.ticket.renew.jitter": {
    type: "double",
    default: 0.05,
    documentation: "Random jitter added to the ticket renewal time.",
    ...perBroker,
    inert: noKerberos,
  },
  "sasl.kerberos.ticket.renew.window.factor": {
    type: "double",
    default: 0.8,
    documentation: "Fraction of a ticket's lifetime after which it is renewed.",
    ...perBroker,
    inert: noKerberos,
  },
  "sasl.mechanism.inter.broker.protocol": {
    type: "string",
    default: "GSSAPI",
    documentation:
      "SASL mechanism with which this node authenticates at the inter-broker listener: PLAIN, SCRAM-SHA-256 or SCRAM-SHA-512.",
    ...perBroker,
  },
  "sasl.mechanism.controller.protocol": {
    type: "string",
    default: "GSSAPI",
    documentation:
      "SASL mechanism with which this node authenticates at the controller listener: PLAIN, SCRAM-SHA-256 or SCRAM-SHA-512.",
    ...high,
  },
  "sasl.login.refresh.buffer.seconds": {
    type: "short",
    default: 300,
    documentation: "Time before a token's expiry by which it must be refreshed.",
    ...perBroker,
    inert: betweenNodes,
  },
  "sasl.login.refresh.min.period.seconds": {
    type: "short",
    default: 60,
    documentation: "Minimum time between two token refreshes.",
    ...perBroker,
    inert: betweenNodes,
  },
  "sasl.login.refresh.window.factor": {
    type: "double",
    default: 0.8,
    documentation: "Fraction of a token's lifetime after which it is refreshed.",
    ...perBroker,
    inert: betweenNodes,
  },
  "sasl.login.refresh.window.jitter": {
    type: "double",
    default: 0.05,
    documentation: "Random jitter added to the token refresh time.",
    ...perBroker,
    inert: betweenNodes,
  },
  "sasl.client.callback.handler.class": {
    type: "class",
    documentation: "Java class that authenticates a broker to other brokers.",
    inert: betweenNodes,
  },
  "sasl.login.callback.handler.class": {
    type: "class",
    documentation: "Java class that obtains tokens for connections to other brokers.",
    inert: betweenNodes,
  },
  "sasl.login.class": {
    type: "class",
    documentation: "Java class that authenticates a broker to other brokers.",
    inert: betweenNodes,
  },
  "sasl.login.connect.timeout.ms": {
    type: "int",
    documentation: "Timeout for connecting to the token issuer.",
    importance: "low",
    inert: betweenNodes,
  },
  "sasl.login.read.timeout.ms": {
    type: "int",
    documentation: "Timeout for a response from the token issuer.",
    importance: "low",
    inert: betweenNodes,
  },
  "sasl.login.retry.backoff.ms": {
    type: "long",
    default: 100,
    documentation: "Initial backoff after a failed request to the token issuer.",
    importance: "low",
    inert: betweenNodes,
  },
  "sasl.login.retry.backoff.max.ms": {
    type: "long",
    default: 10_000,
    documentation: "Maximum backoff between retries.",
    importance: "low",
    inert: betweenNodes,
  },
  "sasl.oauthbearer.assertion.algorithm": {
    type: "string",
    default: "RS256",
    documentation: "Signing algorithm of the broker's OAuth assertions.",
    inert: betweenNodes,
  },
  "sasl.oauthbearer.assertion.claim.aud": {
    type: "string",
    documentation: "Audience of the broker's OAuth assertions.",
    inert: betweenNodes,
  },
  "sasl.oauthbearer.assertion.claim.exp.seconds": {
    type: "int",
    default: 300,
    documentation: "Lifetime of the broker's OAuth assertions.",
    importance: "low",
    min: 0,
    max: 86_400,
    inert: betweenNodes,
  },
  "sasl.oauthbearer.assertion.claim.iss": {
    type: "string",
    documentation: "Issuer of the broker's OAuth assertions.",
    inert: betweenNodes,
  },
  "sasl.oauthbearer.assertion.claim.jti.include": {
    type: "boolean",
    default: false,
    documentation: "Whether the broker's OAuth assertions include an id (jti).",
    inert: betweenNodes,
  },
  "sasl.oauthbearer.assertion.claim.nbf.seconds": {
    type: "int",
    default: 60,
    documentation: "How far in the past the validity of the broker's OAuth assertions starts.",
    importance: "low",
    min: 0,
    max: 3600,
    inert: betweenNodes,
  },
  "sasl.oauthbearer.assertion.claim.sub": {
    type: "string",
    documentation: "Subject of the broker's OAuth assertions.",
    inert: betweenNodes,
  },
  "sasl.oauthbearer.assertion.file": {
    type: "string",
    documentation: "File with a pre-generated OAuth assertion.",
    inert: betweenNodes,
  },
  "sasl.oauthbearer.assertion.private.key.file": {
    type: "string",
    documentation: "Private key that signs the broker's OAuth assertions.",
    inert: betweenNodes,
  },
  "sasl.oauthbearer.assertion.private.key.passphrase": {
    type: "password",
    documentation: "Passphrase of the private key that signs OAuth assertions.",
    inert: betweenNodes,
  },
  "sasl.oauthbearer.assertion.template.file": {
    type: "string",
    documentation: "Template file with additional headers and claims for OAuth assertions.",
    inert: betweenNodes,
  },
  "sasl.oauthbearer.client.credentials.client.id": {
    type: "string",
    documentation: "OAuth client id of the broker.",
    inert: betweenNodes,
  },
  "sasl.oauthbearer.client.credentials.client.secret": {
    type: "password",
    documentation: "OAuth client secret of the broker.",
    inert: betweenNodes,
  },
  "sasl.oauthbearer.jwt.retriever.class": {
    type: "class",
    default: `${OAUTH}.DefaultJwtRetriever`,
    documentation: "Java class that retrieves tokens.",
    inert: betweenNodes,
  },
  "sasl.oauthbearer.scope": {
    type: "string",
    documentation: "Scope that the broker requests for its tokens.",
    inert: betweenNodes,
  },
  "sasl.oauthbearer.token.endpoint.url": {
    type: "string",
    documentation: "URL of the endpoint from which the broker retrieves its tokens.",
    inert: betweenNodes,
  },
  "sasl.oauthbearer.jwt.validator.class": {
    type: "class",
    default: `${OAUTH}.DefaultJwtValidator`,
    documentation: "Java class that validates tokens.",
    check: javaClass(
      [`${OAUTH}.DefaultJwtValidator`, `${OAUTH}.BrokerJwtValidator`],
      "give sasl.oauthbearer.jwks.endpoint.url",
    ),
    inert: "the behavior of Kafka's own class is built in",
  },
} as const satisfies KeyDeclarations;
