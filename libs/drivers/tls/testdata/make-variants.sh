#!/bin/sh
# Writes the key of plain.pem in less common formats. Run it after make.sh, with the path of Bouncy Castle's bcprov jar as its argument.
set -e
jar=$(realpath "$1")
cd "$(dirname "$0")"
rm -f ec.jceks bouncycastle-ec.p12 java-rc4-ec.p12
convert="-importkeystore -noprompt -srckeystore openssl-ec.p12 -srcstorepass store-secret -srcalias server -deststorepass store-secret"

keytool -J-Djdk.jceks.iterationCount=10000 $convert -deststoretype JCEKS -destkeypass key-secret -destkeystore ec.jceks
# Bouncy Castle writes BER with indefinite lengths.
keytool $convert -providerpath "$jar" -providerclass org.bouncycastle.jce.provider.BouncyCastleProvider \
  -deststoretype PKCS12 -destprovidername BC -destkeystore bouncycastle-ec.p12
keytool -J-Dkeystore.pkcs12.keyProtectionAlgorithm=PBEWithSHA1AndRC4_128 -J-Dkeystore.pkcs12.macAlgorithm=HmacPBESHA224 \
  $convert -deststoretype PKCS12 -destkeystore java-rc4-ec.p12
openssl pkcs12 -export -in plain.pem -passout pass: -out empty-password.p12
(openssl pkcs8 -topk8 -v1 PBE-MD5-DES -provider legacy -provider default -in plain.pem -passout pass:key-secret; openssl x509 -in plain.pem) > pbes1.pem
