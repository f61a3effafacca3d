import { type ConfigDefinition, type ConfigType, define, type Importance } from "./definition";
import { javaClass } from "./java-classes";

const low = { importance: "low" } as const;
const high = { importance: "high" } as const;
const perBroker = { mode: "per-broker" } as const;

const noKerberos = "Kerberos is not supported";
const betweenNodes = "nodes authenticate each other with certificates";

const OAUTH = "org.apache.kafka.common.security.oauthbearer";
const validators = [
  `${OAUTH}.OAuthBearerValidatorCallbackHandler`,
  `${OAUTH}.secured.OAuthBearerValidatorCallbackHandler`,
  "org.apache.kafka.common.security.plain.internals.PlainServerCallbackHandler",
  "org.apache.kafka.common.security.scram.internals.ScramServerCallbackHandler",
];

type Row = readonly [
  type: ConfigType,
  name: string,
  value: string | number | boolean | null,
  importance: Importance,
  meaning: string,
  min?: number,
  max?: number,
];

/** Keys that a broker of Kafka reads as a client of others. */
function rows(inert: string, list: readonly Row[]): ConfigDefinition[] {
  return list.map(([type, name, value, importance, meaning, min, max]) =>
    define(type, name, value, meaning, {
      importance,
      inert,
      ...(min === undefined ? {} : { min }),
      ...(max === undefined ? {} : { max }),
    }),
  );
}

/**
 * Keys about logins. Each may be given for one listener, as `listener.name.NAME.KEY`, and most for one of its mechanisms, as
 * `listener.name.NAME.MECHANISM.KEY`. Source: SaslConfigs, BrokerSecurityConfigs.
 */
export const loginRows: readonly ConfigDefinition[] = [
  define(
    "list",
    "sasl.enabled.mechanisms",
    "GSSAPI",
    "The enabled SASL mechanisms: PLAIN, SCRAM-SHA-256, SCRAM-SHA-512, OAUTHBEARER. Kafka's " +
      "default, GSSAPI (Kerberos), is not supported, so SASL listeners require this key.",
    perBroker,
  ),
  define(
    "password",
    "sasl.jaas.config",
    null,
    'The JAAS login module for a listener and a mechanism. For PLAIN it lists the users: user_NAME="password".',
    perBroker,
  ),
  define("class", "sasl.server.callback.handler.class", null, "Java class that verifies SASL credentials.", {
    check: javaClass(
      validators,
      "for passwords, create SCRAM users (moldau user); for tokens, set sasl.oauthbearer.jwks.endpoint.url",
    ),
    inert: "the behavior of Kafka's own classes is built in",
  }),
  define(
    "int",
    "sasl.server.max.receive.size",
    524_288,
    "Maximum size of a request before the client has authenticated.",
  ),
  define(
    "list",
    "sasl.oauthbearer.expected.audience",
    "",
    "The accepted audiences (aud); a token must name at least one. * accepts any audience.",
    high,
  ),
  define("string", "sasl.oauthbearer.expected.issuer", null, "The issuer (iss) that a token must name.", high),
  define(
    "boolean",
    "sasl.oauthbearer.allow.unverified.audience",
    false,
    "Whether sasl.oauthbearer.expected.audience may be omitted. Tokens for other services are then accepted.",
  ),
  define(
    "boolean",
    "sasl.oauthbearer.allow.unverified.issuer",
    false,
    "Whether sasl.oauthbearer.expected.issuer may be omitted. Tokens " +
      "of all issuers that share the keys are then accepted.",
  ),
  define(
    "string",
    "sasl.oauthbearer.jwks.endpoint.url",
    null,
    "URL of the JSON Web Key Set (JWKS) with the keys that sign tokens: https:// or file:.",
  ),
  define("long", "sasl.oauthbearer.jwks.endpoint.refresh.ms", 3_600_000, "How often the JWKS is refreshed.", low),
  define(
    "long",
    "sasl.oauthbearer.jwks.endpoint.retry.backoff.ms",
    100,
    "Initial backoff after a failed attempt to fetch the JWKS.",
    low,
  ),
  define(
    "long",
    "sasl.oauthbearer.jwks.endpoint.retry.backoff.max.ms",
    10_000,
    "Maximum backoff between retries.",
    low,
  ),
  define(
    "int",
    "sasl.oauthbearer.clock.skew.seconds",
    30,
    "Allowed clock skew between the token issuer and this node.",
    low,
  ),
  define("string", "sasl.oauthbearer.scope.claim.name", "scope", "The token claim that holds the scopes.", {
    ...low,
    inert: "authorization does not use scopes",
  }),
  define("string", "sasl.oauthbearer.sub.claim.name", "sub", "The token claim that holds the username.", low),
  define(
    "class",
    "principal.builder.class",
    `org.apache.kafka.common.security.authenticator.DefaultKafkaPrincipalBuilder`,
    "Java class that builds principals.",
    {
      ...perBroker,
      check: javaClass(
        ["org.apache.kafka.common.security.authenticator.DefaultKafkaPrincipalBuilder"],
        "ssl.principal.mapping.rules and sasl.oauthbearer.sub.claim.name determine the principal",
      ),
      inert: "the behavior of Kafka's own class is built in",
    },
  ),
  define(
    "password",
    "delegation.token.secret.key",
    null,
    "Secret that signs delegation tokens. It must be the same on all " +
      "nodes; without it, delegation tokens are disabled.",
  ),
  define(
    "long",
    "delegation.token.max.lifetime.ms",
    604_800_000,
    "Maximum lifetime of a delegation token, after which it cannot be renewed.",
    {
      min: 1,
    },
  ),
  define(
    "long",
    "delegation.token.expiry.time.ms",
    86_400_000,
    "How long a delegation token is valid without renewal.",
    {
      min: 1,
    },
  ),
  define("long", "delegation.token.expiry.check.interval.ms", 3_600_000, "How often expired tokens are removed.", {
    ...low,
    min: 1,
  }),

  define(
    "list",
    "sasl.kerberos.principal.to.local.rules",
    "DEFAULT",
    "Rules that map Kerberos principals to short names.",
    {
      ...perBroker,
      inert: noKerberos,
    },
  ),
  define("string", "sasl.kerberos.service.name", null, "Kerberos principal name that Kafka runs as.", {
    ...perBroker,
    inert: noKerberos,
  }),
  define("string", "sasl.kerberos.kinit.cmd", "/usr/bin/kinit", "Path of the Kerberos kinit command.", {
    ...perBroker,
    inert: noKerberos,
  }),
  define("long", "sasl.kerberos.min.time.before.relogin", 60_000, "Minimum time between Kerberos login attempts.", {
    ...perBroker,
    inert: noKerberos,
  }),
  define("double", "sasl.kerberos.ticket.renew.jitter", "0.05", "Random jitter added to the ticket renewal time.", {
    ...perBroker,
    inert: noKerberos,
  }),
  define(
    "double",
    "sasl.kerberos.ticket.renew.window.factor",
    "0.8",
    "Fraction of a ticket's lifetime after which it is renewed.",
    {
      ...perBroker,
      inert: noKerberos,
    },
  ),
  define(
    "string",
    "sasl.mechanism.inter.broker.protocol",
    "GSSAPI",
    "SASL mechanism for communication between Kafka brokers.",
    {
      ...perBroker,
      inert: betweenNodes,
    },
  ),
  define(
    "string",
    "sasl.mechanism.controller.protocol",
    "GSSAPI",
    "SASL mechanism for communication with Kafka controllers.",
    {
      ...high,
      inert: betweenNodes,
    },
  ),
  define(
    "short",
    "sasl.login.refresh.buffer.seconds",
    300,
    "Time before a token's expiry by which it must be refreshed.",
    {
      ...perBroker,
      inert: betweenNodes,
    },
  ),
  define("short", "sasl.login.refresh.min.period.seconds", 60, "Minimum time between two token refreshes.", {
    ...perBroker,
    inert: betweenNodes,
  }),
  define(
    "double",
    "sasl.login.refresh.window.factor",
    "0.8",
    "Fraction of a token's lifetime after which it is refreshed.",
    {
      ...perBroker,
      inert: betweenNodes,
    },
  ),
  define("double", "sasl.login.refresh.window.jitter", "0.05", "Random jitter added to the token refresh time.", {
    ...perBroker,
    inert: betweenNodes,
  }),
  ...rows(betweenNodes, [
    [
      "class",
      "sasl.client.callback.handler.class",
      null,
      "medium",
      "Java class that authenticates a broker to other brokers.",
    ],
    [
      "class",
      "sasl.login.callback.handler.class",
      null,
      "medium",
      "Java class that obtains tokens for connections to other brokers.",
    ],
    ["class", "sasl.login.class", null, "medium", "Java class that authenticates a broker to other brokers."],
    ["int", "sasl.login.connect.timeout.ms", null, "low", "Timeout for connecting to the token issuer."],
    ["int", "sasl.login.read.timeout.ms", null, "low", "Timeout for a response from the token issuer."],
    ["long", "sasl.login.retry.backoff.ms", 100, "low", "Initial backoff after a failed request to the token issuer."],
    ["long", "sasl.login.retry.backoff.max.ms", 10_000, "low", "Maximum backoff between retries."],
    [
      "string",
      "sasl.oauthbearer.assertion.algorithm",
      "RS256",
      "medium",
      "Signing algorithm of the broker's OAuth assertions.",
    ],
    ["string", "sasl.oauthbearer.assertion.claim.aud", null, "medium", "Audience of the broker's OAuth assertions."],
    [
      "int",
      "sasl.oauthbearer.assertion.claim.exp.seconds",
      300,
      "low",
      "Lifetime of the broker's OAuth assertions.",
      0,
      86_400,
    ],
    ["string", "sasl.oauthbearer.assertion.claim.iss", null, "medium", "Issuer of the broker's OAuth assertions."],
    [
      "boolean",
      "sasl.oauthbearer.assertion.claim.jti.include",
      false,
      "medium",
      "Whether the broker's OAuth assertions include an id (jti).",
    ],
    [
      "int",
      "sasl.oauthbearer.assertion.claim.nbf.seconds",
      60,
      "low",
      "How far in the past the validity of the broker's OAuth assertions starts.",
      0,
      3600,
    ],
    ["string", "sasl.oauthbearer.assertion.claim.sub", null, "medium", "Subject of the broker's OAuth assertions."],
    ["string", "sasl.oauthbearer.assertion.file", null, "medium", "File with a pre-generated OAuth assertion."],
    [
      "string",
      "sasl.oauthbearer.assertion.private.key.file",
      null,
      "medium",
      "Private key that signs the broker's OAuth assertions.",
    ],
    [
      "password",
      "sasl.oauthbearer.assertion.private.key.passphrase",
      null,
      "medium",
      "Passphrase of the private key that signs OAuth assertions.",
    ],
    [
      "string",
      "sasl.oauthbearer.assertion.template.file",
      null,
      "medium",
      "Template file with additional headers and claims for OAuth assertions.",
    ],
    ["string", "sasl.oauthbearer.client.credentials.client.id", null, "medium", "OAuth client id of the broker."],
    [
      "password",
      "sasl.oauthbearer.client.credentials.client.secret",
      null,
      "medium",
      "OAuth client secret of the broker.",
    ],
    [
      "class",
      "sasl.oauthbearer.jwt.retriever.class",
      `${OAUTH}.DefaultJwtRetriever`,
      "medium",
      "Java class that retrieves tokens.",
    ],
    ["string", "sasl.oauthbearer.scope", null, "medium", "Scope that the broker requests for its tokens."],
    [
      "string",
      "sasl.oauthbearer.token.endpoint.url",
      null,
      "medium",
      "URL of the endpoint from which the broker retrieves its tokens.",
    ],
  ]),
  define(
    "class",
    "sasl.oauthbearer.jwt.validator.class",
    `${OAUTH}.DefaultJwtValidator`,
    "Java class that validates tokens.",
    {
      check: javaClass(
        [`${OAUTH}.DefaultJwtValidator`, `${OAUTH}.BrokerJwtValidator`],
        "give sasl.oauthbearer.jwks.endpoint.url",
      ),
      inert: "the behavior of Kafka's own class is built in",
    },
  ),
];
