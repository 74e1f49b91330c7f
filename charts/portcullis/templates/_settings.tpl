{{- /* What a Deployment's values and flags come to, and which of them cannot work.
     The defaults here apply if a value is missing, as after "helm upgrade --reuse-values". */}}

{{- /* The ports of the Deployment whose values are below key, as YAML. A flag in its args moves the port too. */}}
{{- define "portcullis.ports" -}}
{{- $settings := get .root.Values .key }}
{{- $defaults := dict "webhook" 9443 "metrics" 8080 "probes" 8081 }}
{{- $flags := dict "webhook" "webhook-port" "metrics" "metrics-bind-address" "probes" "health-probe-bind-address" }}
{{- $args := include "portcullis.flags" . | fromJson }}
{{- $ports := dict }}
{{- range $name := list "metrics" "probes" | concat (ternary (list) (list "webhook") (eq .key "manager")) }}
{{- $port := int (get ($settings.ports | default dict) $name | default (get $defaults $name)) }}
{{- $flag := get $flags $name }}
{{- $written := get $args $flag }}
{{- $moved := int (regexFind "[0-9]+$" $written) }}
{{- if and $written (ne $name "metrics") (or (not $moved) (regexMatch "^(localhost|127\\.[0-9.]+|\\[::1\\]):" $written)) }}
{{- fail (printf "%s.args: with --%s=%s the port %q cannot be reached; remove the flag, and set %s.ports.%s" $.key $flag $written $name $.key $name) }}
{{- end }}
{{- if and (ne $name "webhook") (not (has $written (list "" "0"))) (not (regexMatch ":|\\$\\(" $written)) }}
{{- fail (printf "%s.args: --%s=%s is not an address such as :8080; remove the flag, and set %s.ports.%s" $.key $flag $written $.key $name) }}
{{- end }}
{{- if and $moved (ne $moved $port) (ne $port (get $defaults $name)) }}
{{- fail (printf "%s.args has --%s=%s, but %s.ports.%s is %d; remove the flag" $.key $flag $written $.key $name $port) }}
{{- end }}
{{- $_ := set $ports $name ($moved | default $port) }}
{{- end }}
{{- toYaml $ports }}
{{- end }}

{{- /* How many charts a Deployment renders at once. */}}
{{- define "portcullis.renderWorkers" -}}
{{- get (include "portcullis.flags" . | fromJson) "render-workers" | default .settings.renderWorkers | int }}
{{- end }}

{{- /* A quantity of Kubernetes as a plain number. */}}
{{- define "portcullis.quantity" -}}
{{- $units := dict "" 1 "m" 0.001 "k" 1e3 "M" 1e6 "G" 1e9 "T" 1e12 "P" 1e15 "E" 1e18 "Ki" 1024 "Mi" 1048576 "Gi" 1073741824 "Ti" 1099511627776
  "Pi" 1125899906842624 "Ei" 1152921504606846976 }}
{{- $text := toString (. | default 0) }}
{{- $unit := regexFind "[a-zA-Z]*$" $text }}
{{- mulf (float64 (trimSuffix $unit $text)) (get $units $unit | default 0) }}
{{- end }}

{{- /* Requests and limits: 400Mi for the manager, and 768Mi for each render process. */}}
{{- define "portcullis.resources" -}}
{{- $own := .settings.resources | default dict }}
{{- $memory := 400 }}
{{- $requests := dict "cpu" "100m" "memory" "64Mi" }}
{{- if and .root.Values.gitlab.enabled (not .plain) }}
{{- $workers := int (include "portcullis.renderWorkers" .) }}
{{- $needed := add 400 (mul 768 $workers) }}
{{- $limit := float64 (include "portcullis.quantity" ($own.limits).memory) }}
{{- if and $limit (lt $limit (mulf $needed 1048576)) }}
{{- fail (printf "%s.resources.limits.memory is %v, but the pods need %dMi to start: 400Mi, and 768Mi for each of %d render workers; raise the limit%s"
  .key $own.limits.memory $needed $workers (ternary (printf ", or lower %s.renderWorkers" .key) "" (gt $workers 1))) }}
{{- end }}
{{- $memory = max $needed (add 400 (mul 768 (int .settings.renderWorkers))) }}
{{- $_ := set $requests "memory" "512Mi" }}
{{- if .webhooks }}
{{- /* A render has to end before the API server stops waiting; see docs/operator/configure.md#cpu. */}}
{{- $_ := set $requests "cpu" "500m" }}
{{- end }}
{{- end }}
{{- /* The API server refuses a request above its limit. */}}
{{- $cpu := float64 (include "portcullis.quantity" ($own.limits).cpu) }}
{{- if and $cpu (lt $cpu (float64 (include "portcullis.quantity" $requests.cpu))) }}
{{- $_ := set $requests "cpu" $own.limits.cpu }}
{{- end }}
{{- $resources := mergeOverwrite (dict "requests" $requests "limits" (dict "memory" (printf "%dMi" $memory))) (deepCopy $own) }}
{{- range $name, $limit := $resources.limits }}
{{- $request := get ($resources.requests | default dict) $name }}
{{- if and $limit (gt (float64 (include "portcullis.quantity" $request)) (float64 (include "portcullis.quantity" $limit))) }}
{{- fail (printf "%s.resources: the %s request %v is above its limit %v; raise %s.resources.limits.%s" $.key $name $request $limit $.key $name) }}
{{- end }}
{{- end }}
{{- toYaml $resources }}
{{- end }}

{{- /* A probe: the settings of the user over a request for path. */}}
{{- define "portcullis.probe" -}}
{{- toYaml (mergeOverwrite (dict "httpGet" (dict "path" .path "port" "probes")) (deepCopy (.own | default dict))) }}
{{- end }}

{{- /* Fails for settings with which the pods of a Deployment would not start, or could not be reached. */}}
{{- define "portcullis.checkDeployment" -}}
{{- include "portcullis.checkFlags" . }}
{{- include "portcullis.checkEnv" .root }}
{{- range $probe := list "startupProbe" "livenessProbe" }}
{{- if gt (int (get $.settings $probe | default dict).successThreshold) 1 }}
{{- fail (printf "%s.%s.successThreshold must be 1" $.key $probe) }}
{{- end }}
{{- end }}
{{- $onNodes := dict }}
{{- range $key, $runs := dict "manager" true "webhooks" (include "portcullis.gated" .root) "releases" .root.Values.releases.enabled }}
{{- if and $runs (ne $key $.key) (get $.root.Values $key).hostNetwork }}
{{- range include "portcullis.ports" (dict "root" $.root "key" $key) | fromYaml }}
{{- $_ := set $onNodes (toString .) $key }}
{{- end }}
{{- end }}
{{- end }}
{{- $taken := dict }}
{{- range $name, $port := include "portcullis.ports" . | fromYaml }}
{{- with get $taken (toString $port) }}
{{- fail (printf "%s.ports: %s and %s are both %v; give each a port of its own" $.key . $name $port) }}
{{- end }}
{{- $_ := set $taken (toString $port) $name }}
{{- if and $.settings.hostNetwork (hasKey $onNodes (toString $port)) }}
{{- fail (printf "%s.ports.%s: with hostNetwork, port %v is also one of %s.ports; give each a port of its own" $.key $name $port (get $onNodes (toString $port))) }}
{{- end }}
{{- if and $.settings.hostNetwork (eq (int $port) 10250) }}
{{- fail (printf "%s.ports.%s: with hostNetwork, port 10250 belongs to the kubelet; choose another, such as 10260" $.key $name) }}
{{- end }}
{{- end }}
{{- end }}
