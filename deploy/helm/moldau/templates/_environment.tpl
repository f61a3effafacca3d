{{/* The variables that the chart sets, from (list $ ROLE VALUES-OF-THE-ROLE). */}}
{{- define "moldau.ownVariables" -}}
{{- $ := first . }}
{{- $role := index . 1 }}
{{- $own := last . }}
{{- $memoryMi := mul (regexFind "^[0-9]+" $own.memory) (hasSuffix "Gi" $own.memory | ternary 1024 1) -}}
- { name: POD_NAME, valueFrom: { fieldRef: { fieldPath: metadata.name } } }
- { name: POD_IP, valueFrom: { fieldRef: { fieldPath: status.podIP } } }
{{- /* The flag would override the memory limit of each Connect task. */}}
{{- if ne $role "connect" }}
- { name: NODE_OPTIONS, value: --max-old-space-size={{ div $memoryMi 2 }} }
{{- end }}
{{- if eq $role "connect" }}
- { name: CONNECT_REST_ADVERTISED_HOST_NAME, value: "$(POD_NAME).{{ $.Release.Name }}-connect-pods.{{ include "moldau.zone" $ }}" }
{{- end }}
{{- if has $role (list "broker" "gateway") }}
- { name: ZONE, valueFrom: { fieldRef: { fieldPath: "metadata.labels['topology.kubernetes.io/zone']" } } }
{{- end }}
{{- with ($.Values.tracing).endpoint }}
- { name: OTEL_EXPORTER_OTLP_ENDPOINT, value: {{ quote . }} }
{{- end }}
{{- if include "moldau.usesBucket" . }}
{{- include "moldau.bucketVariables" . }}
{{- end }}
{{- if (include "moldau.files" (list $ $role) | fromYaml).profiles }}
- { name: XDG_CONFIG_HOME, value: /etc }
- { name: MOLDAU_PROFILE, value: admin }
- { name: MOLDAU_BOOTSTRAP, value: {{ include "moldau.bootstrap" $ | quote }} }
- { name: MOLDAU_ADMIN_CERTIFICATES, value: /etc/moldau/node-tls }
{{- end }}
{{- end }}

{{/*
The chart's variables, then those of `env`. Server-side apply rejects a name that appears twice, so the last entry of a name
replaces the others. NODE_OPTIONS is appended to the chart's heap size instead; of two equal flags, Node takes the last.
*/}}
{{- define "moldau.environment" -}}
{{- $names := list }}
{{- $byName := dict }}
{{- range $variable := concat (include "moldau.ownVariables" . | fromYamlArray) ((last .).env | default list) }}
{{- $name := required "env: each entry needs a name" $variable.name }}
{{- $earlier := get $byName $name }}
{{- if not $earlier }}
{{- $names = append $names $name }}
{{- else if and (eq $name "NODE_OPTIONS") $earlier.value $variable.value }}
{{- $variable = dict "name" $name "value" (print $earlier.value " " $variable.value) }}
{{- end }}
{{- if and (hasKey $variable "value") (not (kindIs "string" $variable.value)) (not (kindIs "invalid" $variable.value)) }}
{{- fail (printf "env: Kubernetes accepts only strings as values; put the value of %s in quotes" $name) }}
{{- end }}
{{- $_ := set $byName $name $variable }}
{{- end }}
{{- $variables := list }}
{{- range $names }}{{ $variables = append $variables (get $byName .) }}{{ end }}
{{- toYaml $variables }}
{{- end }}
