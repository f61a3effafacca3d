{{/* The YAML of a pod template with a patch, from (list YAML PATCH). */}}
{{- define "moldau.patched" -}}
{{- if last . }}
{{- $template := first . | fromYaml }}
{{- with $template.Error }}{{ fail . }}{{ end }}
{{- include "moldau.applyPatch" (list $template (deepCopy (last .))) }}
{{- toYaml $template }}
{{- else }}
{{- first . }}
{{- end }}
{{- end }}

{{/*
Changes the first of (list TARGET PATCH), like a strategic merge patch of kubectl. Maps are merged, and so are lists whose
entries have names. Other lists are replaced. `$patch: delete` removes a field or an entry, and `$patch: replace` replaces it.
*/}}
{{- define "moldau.applyPatch" -}}
{{- $target := first . }}
{{- range $key, $value := last . }}
{{- $present := get $target $key }}
{{- $directive := "" }}{{ if kindIs "map" $value }}{{ $directive = get $value "$patch" }}{{ end }}
{{- $isNamed := and (kindIs "slice" $value) (not (empty $value)) }}
{{- range $isNamed | ternary $value list }}{{ $isNamed = and $isNamed (kindIs "map" .) (hasKey . "name") }}{{ end }}
{{- if hasPrefix "$" $key }}
{{- if or (ne $key "$patch") (ne (toString $value) "replace") }}{{ fail (printf "podPatch: %s: %v is not supported; use $patch: delete or $patch: replace" $key $value) }}{{ end }}
{{- else if or (kindIs "invalid" $value) (eq $directive "delete") }}
{{- $_ := unset $target $key }}
{{- else if kindIs "map" $value }}
{{- if or $directive (not (kindIs "map" $present)) }}{{ $_ := set $target $key dict }}{{ end }}
{{- include "moldau.applyPatch" (list (get $target $key) $value) }}
{{- else if $isNamed }}
{{- /* Kubernetes identifies a mount by its path, because one volume can have several. */}}
{{- $field := eq $key "volumeMounts" | ternary "mountPath" "name" }}
{{- $ids := list }}{{ $entries := dict }}{{ $changes := dict }}
{{- range $present | default list }}{{ $ids = append $ids (get . $field) }}{{ $_ := set $entries (get . $field) . }}{{ end }}
{{- range $value }}{{ $ids = append $ids (get . $field) }}{{ $_ := set $changes (get . $field) . }}{{ end }}
{{- include "moldau.applyPatch" (list $entries $changes) }}
{{- $merged := list }}
{{- range uniq $ids }}{{ with get $entries . }}{{ $merged = append $merged . }}{{ end }}{{ end }}
{{- $_ := set $target $key $merged }}
{{- else }}
{{- $_ := set $target $key $value }}
{{- end }}
{{- end }}
{{- end }}
