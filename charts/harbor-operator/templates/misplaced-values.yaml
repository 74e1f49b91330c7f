{{- /* Helm passes only the key portcullis to the chart that has the templates, so any other value would be ignored. */}}
{{- $misplaced := omit .Values "portcullis" "global" | keys | sortAlpha }}
{{- if $misplaced }}
{{- fail (printf "unknown values: %s; this chart reads its values below the key portcullis, such as portcullis.image.registry" (join ", " $misplaced)) }}
{{- end }}
