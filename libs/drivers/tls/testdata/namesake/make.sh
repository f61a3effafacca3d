#!/bin/sh
# Makes certificates that have the subject of their CA and no key identifiers, with OpenSSL 3. The keys protect nothing.
set -e
cd "$(dirname "$0")"
new="-newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=localhost"
for ca in ca stranger; do openssl req -x509 $new -days 36500 -keyout $ca.key -out $ca.pem; done

issue() {
  printf 'subjectKeyIdentifier=none\nauthorityKeyIdentifier=none\n%s\n' "$3" > extensions
  openssl req $new -keyout "$1.pem" -out request
  openssl x509 -req -in request -CA "$2.pem" -CAkey "$2.key" -set_serial 2 -days 36000 -extfile extensions >> "$1.pem"
}
issue server ca subjectAltName=IP:127.0.0.1
issue client ca extendedKeyUsage=clientAuth
issue forged stranger extendedKeyUsage=clientAuth
issue other-purpose ca extendedKeyUsage=serverAuth
issue unknown-extension ca 1.2.3.4=critical,ASN1:NULL
rm extensions request ca.key stranger.key
