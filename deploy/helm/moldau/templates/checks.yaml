{{- /* Renders nothing: refuses what values.schema.json cannot see, before anything changes. */}}
{{- $external := .Values.external }}
{{- $security := .Values.security }}
{{- if not .Values.image.repository }}
{{- fail "image.repository is not set: build the image (docs/containers.md), push it, and name it here" }}
{{- end }}
{{- if not (regexMatch "^[a-z][a-z0-9-]{0,39}$" .Release.Name) }}
{{- fail "the release's name begins those of its Services and pods: use at most 40 letters, digits and hyphens, a letter first" }}
{{- end }}
{{- if and $security.enabled (eq $security.certificates "cert-manager") (not (.Capabilities.APIVersions.Has "cert-manager.io/v1")) }}
{{- fail (printf "cert-manager is not installed. Install it, or run `moldau cert kubernetes %s -n %s | kubectl apply -f -` and set security.certificates=secrets. With helm template, add --api-versions cert-manager.io/v1" .Release.Name .Release.Namespace) }}
{{- end }}
{{- if and $security.enabled (eq $security.certificates "operator") (not (.Values.operator).enabled) }}
{{- fail "security.certificates=operator needs operator.enabled; to keep the certificates without it, set security.certificates=secrets" }}
{{- end }}
{{- if and $security.clientCertificates (not (and $security.enabled (.Values.operator).enabled)) }}
{{- fail "security.clientCertificates needs security.enabled and operator.enabled" }}
{{- end }}
{{- $operator := .Values.operator | default dict }}
{{- if and $operator.selected (not $operator.namespaceSelector) }}
{{- fail "operator.selected applies to the namespaces of operator.namespaceSelector, which is not set" }}
{{- end }}
{{- range $namespace, $grant := merge (dict "" ($operator.selected | default dict)) ($operator.namespaces | default dict) }}
{{- $path := empty $namespace | ternary "operator.selected" (print "operator.namespaces." $namespace) }}
{{- $isTenant := or $grant.tenant (kindIs "map" $grant.tenant) }}
{{- if and $isTenant (or $grant.prefixes $grant.connectors $grant.sql (not $security.enabled)) }}
{{- fail (printf "%s: a tenant needs security.enabled, has its name as its prefix, and cannot have connectors or sql" $path) }}
{{- end }}
{{- if and $namespace (not $isTenant) (not $grant.prefixes) }}
{{- fail (printf "%s needs prefixes, or tenant: true" $path) }}
{{- end }}
{{- end }}
{{- $granted := dict "dlq." "dead letters" }}
{{- range $namespace, $grant := include "moldau.grants" . | fromJson }}
{{- range $prefix := compact $grant.prefixes }}
{{- range $other, $owner := $granted }}
{{- if and (ne $owner $namespace) (or (hasPrefix $other $prefix) (hasPrefix $prefix $other)) }}
{{- fail (printf "operator.namespaces: the prefix %s of %s overlaps the prefix %s of %s" $prefix $namespace $other $owner) }}
{{- end }}
{{- end }}
{{- $_ := set $granted $prefix $namespace }}
{{- end }}
{{- end }}
{{- if and (ne $external.type "None") (not $external.host) }}
{{- fail "external.host is not set: give the name or address that clients outside connect to" }}
{{- end }}
{{- if and (eq $external.type "TLSRoute") (or (not $security.enabled) (not $external.parentRefs) (regexMatch "^[0-9.]+$" $external.host)) }}
{{- fail "external.type=TLSRoute needs security.enabled, a DNS name in external.host, and a Gateway in external.parentRefs" }}
{{- end }}
{{- if and (eq $external.type "LoadBalancer") (not $security.enabled) (not $external.sourceRanges) }}
{{- fail "this load balancer would open a cluster without logins to every address: set external.sourceRanges, or security.enabled" }}
{{- end }}
{{- if and $external.proxyProtocolFrom (eq $external.type "None") }}
{{- fail "external.proxyProtocolFrom applies to external clients: set external.type" }}
{{- end }}
{{- with .Values.tieredStorage }}
{{- if and .restore (not .url) }}
{{- fail "tieredStorage.restore needs the former cluster's bucket in tieredStorage.url" }}
{{- end }}
{{- if and .url $security.enabled (not .encryptionSecret) }}
{{- fail "tieredStorage.encryptionSecret is not set, so a restore would lack all users. Run: kubectl create secret generic NAME --from-literal=key=$(openssl rand -hex 32)" }}
{{- end }}
{{- end }}
{{- if and $external.pool (not (hasKey (.Values.gatewayPools | default dict) $external.pool)) }}
{{- fail "external.pool is not one of gatewayPools" }}
{{- end }}
{{- if and $security.enabled (eq $security.certificates "secrets") (include "moldau.hasServicePerPod" .) }}
{{- if and (lookup "v1" "Secret" .Release.Namespace (print .Release.Name "-internal-tls")) (not (lookup "v1" "Secret" .Release.Namespace (print .Release.Name "-wildcard-tls"))) }}
{{- fail (printf "servicePerPod needs the Secret %s-wildcard-tls. Repeat `moldau cert kubernetes %s -n %s | kubectl apply -f -` with --service-per-pod" .Release.Name .Release.Name .Release.Namespace) }}
{{- end }}
{{- end }}
{{- $sets := dict }}{{ include "moldau.findSets" (list $ $sets) }}
{{- range $sets.all }}
{{- $ := first . }}
{{- $role := last . }}
{{- $component := include "moldau.component" . }}
{{- $own := get $.Values $role }}
{{- $path := empty $.Pool | ternary $role (print "gatewayPools." $.Pool) }}
{{- if and ($own.autoscaling).enabled (lt (int $own.autoscaling.maxReplicas) (int $own.replicas)) }}
{{- fail (printf "%s.autoscaling.maxReplicas is below %s.replicas" $path $path) }}
{{- end }}
{{- if lt (sub $own.gracePeriodSeconds ($own.preStopSeconds | default 0)) 5 }}
{{- fail (printf "%s.gracePeriodSeconds must be at least 5 more than preStopSeconds" $path) }}
{{- end }}
{{- if and $.Pool $own.servicePerPod }}
{{- range $other, $_ := $.Values.gatewayPools }}
{{- if regexMatch (printf "^%s-[0-9]+$" $.Pool) $other }}
{{- fail (printf "%s.servicePerPod: the Service of a pod could have the name of the pool %s; rename that pool" $path $other) }}
{{- end }}
{{- end }}
{{- end }}
{{- if gt (len (print $.Release.Name "-" $component)) 52 }}
{{- fail (printf "%s: the name of a StatefulSet has at most 52 characters; choose a shorter one" $path) }}
{{- end }}
{{- end }}
{{- with lookup "v1" "ConfigMap" .Release.Namespace (print .Release.Name "-controller") }}
{{- $installed := get .data "server.properties" }}
{{- $voters := regexFind "(?m)^controller.quorum.voters=.*" $installed | splitList "," | len }}
{{- if ne $voters (int $.Values.controller.replicas) }}
{{- fail (printf "controller.replicas must stay %d: pods with different lists of voters could form two quorums" $voters) }}
{{- end }}
{{- if ne (contains "moldau.cluster.certificates=" $installed) $security.enabled }}
{{- fail "security.enabled cannot change: old and new pods would refuse each other. Install a second release and move the data" }}
{{- end }}
{{- end }}
