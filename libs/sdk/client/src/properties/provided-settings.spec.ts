import { optionsFromProperties } from "./options-from-properties";

const file = `security.protocol=SASL_SSL
sasl.mechanism=PLAIN
config.providers=env
config.providers.env.class=org.apache.kafka.common.config.provider.EnvVarConfigProvider
sasl.jaas.config=PlainLoginModule required username="ada" password="\${env:PASSWORD}";
ssl.truststore.password=secret \t
of.another.program=\${env:ABSENT}
`;

it("reads provided values, without the whitespace around settings", async () => {
  expect(await optionsFromProperties(file, { env: { PASSWORD: "tea" } })).toMatchObject({
    sasl: { password: "tea" },
    tls: { caPassphrase: "secret" },
  });
});

it("never sends a reference as the password", async () => {
  await expect(optionsFromProperties(file, { env: {} })).rejects.toThrow("${env:PASSWORD}: the variable is not set");
});
