{{/* "true" or empty: whether the controllers are kept from creating a second cluster. */}}
{{- define "moldau.guardsCreation" -}}
{{- $key := "moldau.controller.auto.create.cluster" }}
{{- $isConfigured := or (hasKey (.Values.config | default dict) $key) (hasKey (.Values.controller.config | default dict) $key) }}
{{- /* The variable is added to existing pods only with a new image, so that it causes no restart of its own. */}}
{{- $wouldRestart := false }}
{{- with lookup "apps/v1" "StatefulSet" .Release.Namespace (print .Release.Name "-controller") }}
{{- $installed := first .spec.template.spec.containers }}
{{- $image := print $.Values.image.repository ":" ($.Values.image.tag | default $.Chart.AppVersion) }}
{{- $wouldRestart = and (eq $installed.image $image) (not (contains "MOLDAU_CONTROLLER_AUTO_CREATE_CLUSTER" (toJson $installed.env))) }}
{{- end }}
{{- if not (or $isConfigured $wouldRestart) }}true{{ end }}
{{- end }}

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
{{- /* A change of the configuration file would restart the pods. This key appears in the ConfigMap once the cluster exists. */}}
{{- if and (eq $role "controller") (include "moldau.guardsCreation" $) }}
- { name: MOLDAU_CONTROLLER_AUTO_CREATE_CLUSTER, valueFrom: { configMapKeyRef: { name: {{ $.Release.Name }}-topology, key: auto-create-cluster, optional: true } } }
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
