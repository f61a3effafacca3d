{{/* "true" or empty: whether Helm renders for a cluster. Even an empty list is an object, and this one needs no permission outside the namespace. */}}
{{- define "moldau.canLookUp" -}}
{{- if lookup "v1" "ConfigMap" .Release.Namespace "" }}true{{ end }}
{{- end }}

{{/* The words that the installed revision has stored under a key of its ConfigMap, as a JSON list, from (list $ KEY). */}}
{{- define "moldau.installedWords" -}}
{{- $ := first . }}
{{- lookup "v1" "ConfigMap" $.Release.Namespace (print $.Release.Name "-topology") | dig "data" (last .) "" | splitList " " | compact | toJson }}
{{- end }}

{{/* `operator.namespaces` as JSON. The prefix of a tenant follows from its name. */}}
{{- define "moldau.grants" -}}
{{- $grants := dict }}
{{- range $namespace, $grant := (.Values.operator).namespaces }}
{{- $_ := set $grants $namespace (merge (deepCopy $grant) (dict "prefixes" (list (print $namespace ".")))) }}
{{- end }}
{{- toJson $grants }}
{{- end }}

{{/* The namespaces that this upgrade removes. The operator keeps access to their statuses for one revision, to withdraw Ready. */}}
{{- define "moldau.formerNamespaces" -}}
{{- $former := list }}
{{- range include "moldau.installedWords" (list . "namespaces") | fromJsonArray }}
{{- if not (hasKey (include "moldau.grants" $ | fromJson) .) }}{{ $former = append $former . }}{{ end }}
{{- end }}
{{- toJson $former }}
{{- end }}

{{/* The name of what the release has outside its namespace. */}}
{{- define "moldau.globalName" -}}
moldau-operator.{{ .Release.Namespace }}.{{ .Release.Name }}
{{- end }}

{{/* Rules for all custom resources, from (list $ SUFFIX VERBS). `npm run generate:manual` writes the definitions. */}}
{{- define "moldau.resourceRules" -}}
{{- $arguments := . }}
{{- range $path, $_ := (first .).Files.Glob "definitions/*.json" }}
{{- $items := ((first $arguments).Files.Get $path | fromJson).items }}
{{- $resources := list }}
{{- range $items }}{{ $resources = append $resources (print .spec.names.plural (index $arguments 1)) }}{{ end }}
- { apiGroups: [{{ (first $items).spec.group }}], resources: {{ toJson $resources }}, verbs: [{{ last $arguments }}] }
{{- end }}
{{- end }}

{{/* The operator's rules in the namespace of a team, from (list $ WITH-SECRETS). */}}
{{- define "moldau.teamRules" -}}
{{- $ := first . }}
{{- include "moldau.resourceRules" (list $ "" "list, watch") }}
{{- include "moldau.resourceRules" (list $ "/status" "patch") }}
{{- if and (last .) $.Values.security.enabled }}
- { apiGroups: [""], resources: [secrets], verbs: [get, create, update{{ if (include "moldau.operatorValues" $ | fromYaml).watchSecrets }}, list, watch{{ end }}] }
{{- end }}
{{- end }}

{{/*
The definitions that the chart of release 0.5 has installed and Strimzi has replaced, as a JSON list. That chart stored no
list of its definitions, but the field manager that has created such a definition no longer owns its categories.
*/}}
{{- define "moldau.replacedDefinitions" -}}
{{- $names := list }}
{{- $installer := lookup "apiextensions.k8s.io/v1" "CustomResourceDefinition" "" "kafkaacls.moldau.dev" | dig "metadata" "annotations" "moldau.dev/installed-by" "" }}
{{- if eq $installer (include "moldau.globalName" .) }}
{{- range $definition := (.Files.Get "definitions/kafka.strimzi.io.json" | fromJson).items }}
{{- range lookup .apiVersion .kind "" .metadata.name | dig "metadata" "managedFields" list }}
{{- $fields := dig "fieldsV1" "f:spec" dict . }}
{{- if and (hasKey $fields "f:group") (not (hasKey (dig "f:names" dict $fields) "f:categories")) }}{{ $names = append $names $definition.metadata.name }}{{ end }}
{{- end }}
{{- end }}
{{- end }}
{{- toJson $names }}
{{- end }}

{{/*
The definitions that belong to this revision, as a JSON list. One that Strimzi or another release has installed is left
alone, and so is one that Strimzi has replaced, which then lacks the category.
*/}}
{{- define "moldau.definitions" -}}
{{- $operator := include "moldau.operatorValues" . | fromYaml }}
{{- $isWanted := and $operator.enabled $operator.installCrds (or $operator.namespaces $operator.namespaceSelector) }}
{{- $earlier := include "moldau.installedWords" (list . "definitions") | fromJsonArray }}
{{- if and $isWanted .Release.IsUpgrade (not $earlier) }}{{ $earlier = include "moldau.replacedDefinitions" . | fromJsonArray }}{{ end }}
{{- $keep := include "moldau.keep" . | fromYaml }}
{{- $marks := merge (dict "argocd.argoproj.io/compare-options" "IgnoreExtraneous" "moldau.dev/installed-by" (include "moldau.globalName" .)) $keep }}
{{- $rendered := list }}
{{- range $path, $_ := .Files.Glob "definitions/*.json" }}
{{- range $definition := ($.Files.Get $path | fromJson).items }}
{{- $name := .metadata.name }}
{{- $live := dict }}
{{- if or $isWanted (has $name $earlier) }}{{ $live = lookup .apiVersion .kind "" $name }}{{ end }}
{{- $isServed := false }}
{{- range .spec.versions }}{{ $isServed = or $isServed ($.Capabilities.APIVersions.Has (print $definition.spec.group "/" .name "/" $definition.spec.names.kind)) }}{{ end }}
{{- $annotations := dig "metadata" "annotations" dict $live }}
{{- $isOwn := and (eq (get $annotations "moldau.dev/installed-by") (include "moldau.globalName" $)) (has "moldau" (dig "spec" "names" "categories" list $live)) }}
{{- if and $isWanted (or $isOwn (not (or $live $isServed))) }}
{{- $rendered = append $rendered (set . "metadata" (dict "name" $name "annotations" $marks)) }}
{{- else if and $live (has $name $earlier) (not (hasKey $annotations "helm.sh/resource-policy")) }}
{{- /* After `kubectl replace`, Helm would delete it, with all its resources. So it is repeated once as it is, with the annotation that prevents that. */}}
{{- $rendered = append $rendered (dict "apiVersion" .apiVersion "kind" .kind "metadata" (dict "name" $name "annotations" $keep) "spec" $live.spec) }}
{{- end }}
{{- end }}
{{- end }}
{{- toJson $rendered }}
{{- end }}
