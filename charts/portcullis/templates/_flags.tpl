{{- /* Reads args and env as the manager will, and fails where it would exit at start. */}}

{{- /* The flags in the args below key, as JSON. As in the manager, the last value of a flag counts. */}}
{{- define "portcullis.flags" -}}
{{- $known := splitList "\n" (.root.Files.Get "files/flags.txt" | trim) }}
{{- $booleans := (.root.Files.Get "files/formats.yaml" | fromYaml).boolean.names }}
{{- $flags := dict }}
{{- $awaitsValue := "" }}
{{- range (get .root.Values .key).args }}
{{- $name := regexReplaceAll "(?s)^--?|=.*" . "" }}
{{- if $awaitsValue }}
{{- $_ := set $flags $awaitsValue . }}
{{- $awaitsValue = "" }}
{{- else if not (and (hasPrefix "-" .) (has $name $known)) }}
{{- fail (printf "%s.args: unknown flag %q; write --NAME=VALUE with a name from docs/reference/cli.md#manager" $.key $name) }}
{{- else if contains "=" . }}
{{- $_ := set $flags $name (regexReplaceAll "^[^=]*=" . "") }}
{{- else if has $name $booleans }}
{{- $_ := set $flags $name "true" }}
{{- else }}
{{- $awaitsValue = $name }}
{{- end }}
{{- end }}
{{- with $awaitsValue }}
{{- fail (printf "%s.args: --%s has no value; write --%s=VALUE" $.key . .) }}
{{- end }}
{{- toJson $flags }}
{{- end }}

{{- /* Fails for a value in settings that does not have its format. The message leaves the value out, which may hold a password. */}}
{{- define "portcullis.checkFormats" -}}
{{- range $format := .root.Files.Get "files/formats.yaml" | fromYaml }}
{{- range $name := $format.names }}
{{- $value := get $.settings $name }}
{{- /* Only the kubelet knows what $(VARIABLE) stands for. */}}
{{- if and (hasKey $.settings $name) (not (contains "$(" $value)) (not (regexMatch (printf "^(?:%s)$" $format.pattern) $value)) }}
{{- fail (printf "%s%s must be %s" $.prefix $name $format.expected) }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}

{{- define "portcullis.checkFlags" -}}
{{- $flags := include "portcullis.flags" . | fromJson }}
{{- include "portcullis.checkFormats" (dict "root" .root "settings" $flags "prefix" (printf "%s.args: --" .key)) }}
{{- if and .webhooks (regexMatch "^(localhost|127\\.[0-9.]+|::1)$" (get $flags "webhook-host")) }}
{{- fail (printf "%s.args: the API server cannot reach a --webhook-host on loopback; remove the flag" .key) }}
{{- end }}
{{- if and (not .webhooks) (regexMatch "^[0fF]" (get $flags "controllers")) (not (int (get $flags "webhook-port"))) }}
{{- fail "manager.args: --controllers=false leaves the manager nothing to run; remove the flag" }}
{{- end }}
{{- $secure := get $flags "metrics-secure" | default (toString (.root.Values.monitoring.secure).enabled) }}
{{- if and (get $flags "metrics-cert-dir") (not (regexMatch "^[1tT$]" $secure)) }}
{{- fail (printf "%s.args: --metrics-cert-dir needs monitoring.secure.enabled=true" .key) }}
{{- end }}
{{- end }}

{{- define "portcullis.checkEnv" -}}
{{- $variables := dict }}
{{- range .Values.env }}
{{- $_ := unset $variables .name }}
{{- if .valueFrom }}
{{- $_ := set $variables .name "$(unknown)" }}
{{- else if .value }}
{{- $_ := set $variables .name .value }}
{{- end }}
{{- end }}
{{- include "portcullis.checkFormats" (dict "root" . "settings" $variables "prefix" "env: ") }}
{{- if and (hasPrefix "http://" (get $variables "DYNAMIC_CHART_REPOSITORY")) (regexMatch "^([0fF]|$)" (get $variables "DYNAMIC_CHART_ALLOW_HTTP")) }}
{{- fail "env: DYNAMIC_CHART_REPOSITORY must start with https://; DYNAMIC_CHART_ALLOW_HTTP=true allows http://" }}
{{- end }}
{{- end }}
