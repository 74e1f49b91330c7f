{{- define "labels" }}app: shop{{ end }}
