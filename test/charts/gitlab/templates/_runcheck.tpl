{{/* The required stop, as the script of the published upgrade check names it. */}}
{{- define "gitlab.requiredStop" -}}
[%- if since "10.6.0" %]
MIN_VERSION=19.5
CHART_MIN_VERSION=10.5
[%- else if since "10.3.0" %]
MIN_VERSION=19.2
CHART_MIN_VERSION=10.2
[%- else if since "10.0.0" %]
MIN_VERSION=18.11
CHART_MIN_VERSION=9.11
[%- else %]
MIN_VERSION=18.8
CHART_MIN_VERSION=9.8
[%- end %]
{{- end -}}
