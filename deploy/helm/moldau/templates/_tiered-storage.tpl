{{/* Not empty if the role uses the bucket, from (list $ ROLE). `helm upgrade --reuse-values` may bring no tieredStorage. */}}
{{- define "moldau.usesBucket" -}}
{{- if and ((first .).Values.tieredStorage).url (has (index . 1) (list "controller" "broker")) }}true{{ end }}
{{- end }}

{{/* The configuration keys of a role that uses the bucket. */}}
{{- define "moldau.bucketKeys" -}}
{{- $ := first . }}
{{- $own := $.Values.tieredStorage }}
remote.log.storage.system.enable: true
moldau.remote.storage.url: {{ quote $own.url }}
{{- if eq (last .) "controller" }}
{{- if $own.encryptionSecret }}
moldau.remote.storage.encryption.key: ${env:BUCKET_ENCRYPTION_KEY}
{{- end }}
{{- if $own.restore }}
{{- $first := int (include "moldau.firstId" "broker") }}
moldau.remote.storage.restore: {{ $own.restore }}
moldau.remote.storage.restore.brokers: {{ untilStep $first (int (add $first $.Values.broker.replicas)) 1 | join "," | quote }}
{{- end }}
{{- end }}
{{- end }}

{{/* The variables of a role that uses the bucket. */}}
{{- define "moldau.bucketVariables" -}}
{{- $own := (first .).Values.tieredStorage }}
{{- with $own.region }}
- { name: AWS_REGION, value: {{ quote . }} }
{{- end }}
{{- with $own.endpoint }}
- { name: AWS_ENDPOINT_URL_S3, value: {{ quote . }} }
{{- end }}
{{- if $own.credentialsSecret }}
{{- range list "AWS_ACCESS_KEY_ID" "AWS_SECRET_ACCESS_KEY" }}
- { name: {{ . }}, valueFrom: { secretKeyRef: { name: {{ quote $own.credentialsSecret }}, key: {{ . }} } } }
{{- end }}
{{- end }}
{{- if and $own.encryptionSecret (eq (index . 1) "controller") }}
- { name: BUCKET_ENCRYPTION_KEY, valueFrom: { secretKeyRef: { name: {{ quote $own.encryptionSecret }}, key: key } } }
{{- end }}
{{- end }}
