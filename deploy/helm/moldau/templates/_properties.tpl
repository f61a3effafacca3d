{{/* The keys that the other objects rely on; `config` cannot change them. */}}
{{- define "moldau.wiring" -}}
{{- $ := first . }}
{{- $role := last . }}
{{- $secure := $.Values.security.enabled }}
{{- $own := get $.Values $role }}
{{- $rpc := include "moldau.port" "rpc" }}
{{- $voters := list }}
{{- range until (int $.Values.controller.replicas) }}
{{- $id := add (include "moldau.firstId" "controller") . }}
{{- $voters = append $voters (printf "%d@%s-controller-%d.%s:%s" $id $.Release.Name . (include "moldau.zone" $) $rpc) }}
{{- end }}
{{- $listeners := list (print "RPC://:" $rpc) }}
{{- /* A node registers its pod's address, which no DNS cache can hold back. The brackets suit IPv4 and IPv6. */}}
{{- $advertised := list (print "RPC://[${env:POD_IP}]:" $rpc) }}
process.roles: {{ $role }}
{{- if $.Pool }}
moldau.gateway.pool: {{ quote $.Pool }}
{{- else }}
moldau.node.id.base: {{ include "moldau.firstId" $role }}
{{- end }}
controller.quorum.voters: {{ join "," $voters }}
moldau.admin.listener: ":{{ include "moldau.port" "admin" }}"
moldau.shutdown.timeout.ms: {{ mul 1000 (sub $own.gracePeriodSeconds ($own.preStopSeconds | default 0)) }}
config.providers: env,dir
config.providers.env.class: EnvVarConfigProvider
config.providers.dir.class: DirectoryConfigProvider
{{- if $own.storage }}
log.dirs: /var/lib/moldau/data
{{- end }}
{{- if $secure }}
moldau.cluster.certificates: /etc/moldau/node-tls
{{- else }}
moldau.cluster.insecure: true
{{- end }}
{{- if include "moldau.usesBucket" . }}
{{- include "moldau.bucketKeys" . }}
{{- end }}
{{- if and $secure (eq $role "controller") }}
moldau.controller.initial.users.dir: /etc/moldau/users
{{- end }}
{{- if eq $role "gateway" }}
{{- $listeners = append $listeners (print "INTERNAL://:" (include "moldau.port" "internal")) }}
{{- $advertised = append $advertised (print "INTERNAL://" (include "moldau.gatewayAddress" (list $ "internal"))) }}
moldau.advertise: ports
{{- $modes := list }}
{{- if $secure }}
listener.name.internal.ssl.keystore.location: /etc/moldau/internal-tls
{{- end }}
{{- if $.Values.security.clientCertificates }}
{{- $listeners = append $listeners (print "MUTUAL://:" (include "moldau.port" "mutual")) }}
{{- $advertised = append $advertised (print "MUTUAL://" (include "moldau.gatewayAddress" (list $ "mutual"))) }}
{{- $modes = append $modes "MUTUAL:ports" }}
listener.name.mutual.ssl.keystore.location: /etc/moldau/internal-tls
listener.name.mutual.ssl.truststore.location: /etc/moldau/clients-ca/ca.crt
listener.name.mutual.ssl.client.auth: required
{{- end }}
{{- if include "moldau.isExternal" $ }}
{{- $listeners = append $listeners (print "EXTERNAL://:" (include "moldau.port" "external")) }}
{{- $advertised = append $advertised (print "EXTERNAL://" $.Values.external.host ":" (include "moldau.externalPort" $)) }}
{{- $modes = append $modes (print "EXTERNAL:" (eq $.Values.external.type "TLSRoute" | ternary "sni" "ports")) }}
{{- if $secure }}
listener.name.external.ssl.keystore.location: /etc/moldau/external-tls
{{- end }}
{{- end }}
{{- with $modes }}
moldau.advertise.map: {{ join "," . }}
{{- end }}
{{- end }}
listeners: {{ join "," $listeners }}
advertised.listeners: {{ join "," $advertised }}
{{- end }}

{{/* The keys that `config` may change. */}}
{{- define "moldau.defaults" -}}
{{- $ := first . }}
{{- $role := last . }}
{{- if $.Values.security.enabled }}
authorizer.class.name: org.apache.kafka.metadata.authorizer.StandardAuthorizer
super.users: User:admin
{{- end }}
{{- if eq $role "broker" }}
broker.rack: ${env:ZONE}
moldau.ready.isr.timeout.ms: {{ max -1 (mul 1000 $.Values.broker.inSyncTimeoutSeconds) }}
{{- end }}
{{- if eq $role "gateway" }}
{{- $protocol := ternary "SASL_SSL" "PLAINTEXT" $.Values.security.enabled }}
listener.security.protocol.map: INTERNAL:{{ $protocol }},EXTERNAL:{{ $protocol }}{{ if $.Values.security.clientCertificates }},MUTUAL:SSL{{ end }}
broker.rack: ${env:ZONE}
{{- with and (include "moldau.isExternal" $) $.Values.external.proxyProtocolFrom }}
moldau.proxy.protocol.addresses: {{ join "," . | quote }}
moldau.proxy.protocol.listeners: EXTERNAL
{{- end }}
moldau.console.access: network
{{- if $.Values.registry.enabled }}
moldau.console.schema.registry.url: {{ include "moldau.url" (list $ "registry") }}
{{- end }}
{{- range list "sql" "connect" }}
{{- if (get $.Values .).enabled }}
moldau.console.{{ . }}.url: {{ include "moldau.url" (list $ .) }}
{{- end }}
{{- end }}
moldau.connection.max.age.ms: {{ mul 1000 $.Values.gateway.connectionMaxAgeSeconds }}
{{- if $.Values.security.enabled }}
sasl.enabled.mechanisms: SCRAM-SHA-512,SCRAM-SHA-256
{{- /* After a change of external.host, the new certificate may arrive later than the new pod. */}}
ssl.allow.dn.changes: true
ssl.allow.san.changes: true
{{- end }}
{{- end }}
{{- end }}

{{/* The defaults of the SQL server and the Connect worker. */}}
{{- define "moldau.serviceDefaults" -}}
{{- $ := first . }}
{{- $isSql := eq (last .) "sql" }}
{{- if $.Values.security.enabled }}
{{ ternary "" "listeners.https." $isSql }}ssl.keystore.location: /etc/moldau/http-tls
{{ ternary "" "listeners.https." $isSql }}ssl.truststore.location: /etc/moldau/http-tls/ca.crt
{{- end }}
{{- if and $isSql $.Values.registry.enabled }}
ksql.schema.registry.url: {{ include "moldau.url" (list $ "registry") }}
{{- end }}
{{- if and $isSql $.Values.connect.enabled }}
ksql.connect.url: {{ include "moldau.url" (list $ "connect") }}
{{- end }}
{{- if and $isSql $.Values.sql.postgres }}
moldau.postgres.listener: ":{{ include "moldau.port" "postgres" }}"
{{- end }}
{{- if and $isSql $.Values.sql.storage }}
ksql.streams.state.dir: /var/lib/moldau/sql
{{- end }}
{{- if not $isSql }}
group.id: moldau-connect
config.storage.topic: _moldau-connect-configs
offset.storage.topic: _moldau-connect-offsets
status.storage.topic: _moldau-connect-status
{{- range list "config" "offset" "status" }}
{{ . }}.storage.replication.factor: -1
{{- end }}
{{- end }}
{{- end }}

{{/* The configuration file of a role. */}}
{{- define "moldau.properties" -}}
{{- $ := first . }}
{{- $isNode := has (last .) (include "moldau.nodeRoles" $ | fromJsonArray) }}
{{- $wiring := dict "bootstrap.servers" "" "listeners" "" }}
{{- $all := dict }}
{{- if $isNode }}
{{- $wiring = include "moldau.wiring" . | fromYaml }}
{{- $all = merge (include "moldau.defaults" . | fromYaml) $wiring }}
{{- else }}
{{- $all = include "moldau.serviceDefaults" . | fromYaml }}
{{- end }}
{{- range list (ternary $.Values.config dict $isNode) (get $.Values (last .)).config }}
{{- range $key, $value := . }}
{{- if or (hasKey $wiring $key) (has $key (list "node.id" "broker.id" "moldau.advertise.sni.host")) }}
{{- fail (printf "config: the chart chooses %s itself; leave it out" $key) }}
{{- end }}
{{- /* Helm reads the numbers of a values file as float64, which keeps 15 digits for certain, and integers below 2^53. */}}
{{- if and (kindIs "float64" $value) (or (ge $value 9007199254740992.0) (le $value -9007199254740992.0)) }}
{{- if gt (toJson $value | trimAll "-0" | len) 15 }}
{{- fail (printf "config: Helm rounds the value of %s to %s; put the number in quotes" $key (toJson $value)) }}
{{- end }}
{{- end }}
{{- $_ := set $all $key $value }}
{{- end }}
{{- end }}
{{- range $key, $value := $all }}
{{- /* toJson writes large numbers without an exponent. */}}
{{ $key }}={{ if kindIs "string" $value }}{{ $value | replace "\\" "\\\\" | replace "\n" "\\n" }}{{ else }}{{ toJson $value }}{{ end }}
{{- end }}
{{- end }}
