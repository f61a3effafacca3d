import { type ConfigDefinition, type ConfigType, define, type Importance } from "./definition";
import { javaClass } from "./java-classes";

const low = { importance: "low" } as const;
const high = { importance: "high" } as const;
const perBroker = { mode: "per-broker" } as const;

const noKerberos = "there is no Kerberos";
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
    "How clients log in: PLAIN, SCRAM-SHA-256, SCRAM-SHA-512, OAUTHBEARER. Kafka's default is Kerberos (GSSAPI), which does not exist here, so listeners with SASL need this key.",
    perBroker,
  ),
  define(
    "password",
    "sasl.jaas.config",
    null,
    'For a listener and a mechanism: its login module. For PLAIN that has the accounts: user_NAME="password".',
    perBroker,
  ),
  define("class", "sasl.server.callback.handler.class", null, "Java class that checks logins.", {
    check: javaClass(
      validators,
      "for passwords make SCRAM accounts (moldau user), for tokens give sasl.oauthbearer.jwks.endpoint.url",
    ),
    inert: "what Kafka's own classes do is built in",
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
    "Audiences (aud) of which a token must name one; * for any.",
    high,
  ),
  define("string", "sasl.oauthbearer.expected.issuer", null, "The issuer (iss) that a token must name.", high),
  define(
    "boolean",
    "sasl.oauthbearer.allow.unverified.audience",
    false,
    "Whether sasl.oauthbearer.expected.audience may be left out. Tokens for other services are then accepted.",
  ),
  define(
    "boolean",
    "sasl.oauthbearer.allow.unverified.issuer",
    false,
    "Whether sasl.oauthbearer.expected.issuer may be left out. Tokens of all issuers that share the keys are then accepted.",
  ),
  define(
    "string",
    "sasl.oauthbearer.jwks.endpoint.url",
    null,
    "Where the keys are that sign tokens: https:// or file:.",
  ),
  define("long", "sasl.oauthbearer.jwks.endpoint.refresh.ms", 3_600_000, "How often these keys are fetched.", low),
  define(
    "long",
    "sasl.oauthbearer.jwks.endpoint.retry.backoff.ms",
    100,
    "First pause after fetching them has failed.",
    low,
  ),
  define("long", "sasl.oauthbearer.jwks.endpoint.retry.backoff.max.ms", 10_000, "The longest such pause.", low),
  define(
    "int",
    "sasl.oauthbearer.clock.skew.seconds",
    30,
    "By how much the clocks of issuer and node may differ.",
    low,
  ),
  define("string", "sasl.oauthbearer.scope.claim.name", "scope", "Claim of a token with its scopes.", {
    ...low,
    inert: "no right depends on scopes",
  }),
  define("string", "sasl.oauthbearer.sub.claim.name", "sub", "Claim of a token that names the user.", low),
  define(
    "class",
    "principal.builder.class",
    `org.apache.kafka.common.security.authenticator.DefaultKafkaPrincipalBuilder`,
    "Java class that names users.",
    {
      ...perBroker,
      check: javaClass(
        ["org.apache.kafka.common.security.authenticator.DefaultKafkaPrincipalBuilder"],
        "ssl.principal.mapping.rules and sasl.oauthbearer.sub.claim.name name users",
      ),
      inert: "what Kafka's own class does is built in",
    },
  ),
  define(
    "password",
    "delegation.token.secret.key",
    null,
    "Secret that signs delegation tokens, the same on all nodes. Without it there are no tokens.",
  ),
  define("long", "delegation.token.max.lifetime.ms", 604_800_000, "How long a delegation token can be renewed.", {
    min: 1,
  }),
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

  define("list", "sasl.kerberos.principal.to.local.rules", "DEFAULT", "How names of Kerberos become users.", {
    ...perBroker,
    inert: noKerberos,
  }),
  define("string", "sasl.kerberos.service.name", null, "Kafka's name in Kerberos.", {
    ...perBroker,
    inert: noKerberos,
  }),
  define("string", "sasl.kerberos.kinit.cmd", "/usr/bin/kinit", "Kerberos' login program.", {
    ...perBroker,
    inert: noKerberos,
  }),
  define("long", "sasl.kerberos.min.time.before.relogin", 60_000, "Pause between logins to Kerberos.", {
    ...perBroker,
    inert: noKerberos,
  }),
  define("double", "sasl.kerberos.ticket.renew.jitter", "0.05", "Random part of the time of renewal.", {
    ...perBroker,
    inert: noKerberos,
  }),
  define("double", "sasl.kerberos.ticket.renew.window.factor", "0.8", "Share of a ticket's life before its renewal.", {
    ...perBroker,
    inert: noKerberos,
  }),
  define("string", "sasl.mechanism.inter.broker.protocol", "GSSAPI", "How Kafka's brokers log in to each other.", {
    ...perBroker,
    inert: betweenNodes,
  }),
  define("string", "sasl.mechanism.controller.protocol", "GSSAPI", "How Kafka's brokers log in to controllers.", {
    ...high,
    inert: betweenNodes,
  }),
  define("short", "sasl.login.refresh.buffer.seconds", 300, "Rest of a token's life that a refresh keeps.", {
    ...perBroker,
    inert: betweenNodes,
  }),
  define("short", "sasl.login.refresh.min.period.seconds", 60, "Pause between two refreshes of a token.", {
    ...perBroker,
    inert: betweenNodes,
  }),
  define("double", "sasl.login.refresh.window.factor", "0.8", "Share of a token's life before its refresh.", {
    ...perBroker,
    inert: betweenNodes,
  }),
  define("double", "sasl.login.refresh.window.jitter", "0.05", "Random part of the time of refresh.", {
    ...perBroker,
    inert: betweenNodes,
  }),
  ...rows(betweenNodes, [
    ["class", "sasl.client.callback.handler.class", null, "medium", "Java class for logins to other brokers."],
    ["class", "sasl.login.callback.handler.class", null, "medium", "Java class that gets tokens for other brokers."],
    ["class", "sasl.login.class", null, "medium", "Java class for logins to other brokers."],
    ["int", "sasl.login.connect.timeout.ms", null, "low", "How long connecting to the issuer of tokens may take."],
    ["int", "sasl.login.read.timeout.ms", null, "low", "How long the issuer of tokens may take to answer."],
    ["long", "sasl.login.retry.backoff.ms", 100, "low", "First pause after a failed request to the issuer."],
    ["long", "sasl.login.retry.backoff.max.ms", 10_000, "low", "The longest such pause."],
    ["string", "sasl.oauthbearer.assertion.algorithm", "RS256", "medium", "Algorithm of own assertions."],
    ["string", "sasl.oauthbearer.assertion.claim.aud", null, "medium", "Audience of own assertions."],
    ["int", "sasl.oauthbearer.assertion.claim.exp.seconds", 300, "low", "Life of own assertions.", 0, 86_400],
    ["string", "sasl.oauthbearer.assertion.claim.iss", null, "medium", "Issuer of own assertions."],
    ["boolean", "sasl.oauthbearer.assertion.claim.jti.include", false, "medium", "Whether own assertions have an id."],
    ["int", "sasl.oauthbearer.assertion.claim.nbf.seconds", 60, "low", "Start of own assertions before now.", 0, 3600],
    ["string", "sasl.oauthbearer.assertion.claim.sub", null, "medium", "Subject of own assertions."],
    ["string", "sasl.oauthbearer.assertion.file", null, "medium", "File with an own assertion."],
    ["string", "sasl.oauthbearer.assertion.private.key.file", null, "medium", "Key that signs own assertions."],
    ["password", "sasl.oauthbearer.assertion.private.key.passphrase", null, "medium", "Password of that key."],
    ["string", "sasl.oauthbearer.assertion.template.file", null, "medium", "File with more of own assertions."],
    ["string", "sasl.oauthbearer.client.credentials.client.id", null, "medium", "Name at the issuer of tokens."],
    ["password", "sasl.oauthbearer.client.credentials.client.secret", null, "medium", "Password at the issuer."],
    [
      "class",
      "sasl.oauthbearer.jwt.retriever.class",
      `${OAUTH}.DefaultJwtRetriever`,
      "medium",
      "Java class that gets tokens.",
    ],
    ["string", "sasl.oauthbearer.scope", null, "medium", "Scope of own tokens."],
    ["string", "sasl.oauthbearer.token.endpoint.url", null, "medium", "Where own tokens come from."],
  ]),
  define(
    "class",
    "sasl.oauthbearer.jwt.validator.class",
    `${OAUTH}.DefaultJwtValidator`,
    "Java class that checks tokens.",
    {
      check: javaClass(
        [`${OAUTH}.DefaultJwtValidator`, `${OAUTH}.BrokerJwtValidator`],
        "give sasl.oauthbearer.jwks.endpoint.url",
      ),
      inert: "what Kafka's own class does is built in",
    },
  ),
];
