package seeded

import (
	"fmt"
	"strings"

	"github.com/portcullis-operator/portcullis/test/flux"
)

// chart has a Deployment, a ConfigMap, and a claim that a value turns on and mounts.
type chart struct {
	version  string
	key      string // The value that turns the claim on.
	claim    string // The end of the claim's name.
	selector string // The label that the Deployment selects by.
	banner   string // A text in the ConfigMap.
	strict   bool   // The chart has strictSchema.
	keep     bool   // The claim has Helm's resource policy "keep".
}

func firstChart() chart {
	return chart{version: "1.0.0", key: "persistence", claim: "data", selector: "app", banner: "welcome"}
}

// versions are the published charts. Each later one differs from the first in one way.
func versions() []chart {
	list := []chart{firstChart(), firstChart(), firstChart(), firstChart(), firstChart(), firstChart()}
	list[1].version, list[1].banner = "1.1.0", "hello"
	list[2].version, list[2].key = "2.0.0", "storage"
	list[3].version, list[3].key, list[3].strict = "2.1.0", "storage", true
	list[4].version, list[4].selector = "3.0.0", "app.kubernetes.io/name"
	list[5].version, list[5].claim = "4.0.0", "files"
	return list
}

func publishedCharts() flux.Files {
	files := flux.Files{}
	for _, c := range versions() {
		c.write(files, "web-"+c.version)
	}
	return files
}

// templates has a word in capitals for each field of chart that it depends on.
const templates = `apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ .Release.Name }}
spec:
  replicas: {{ .Values.replicas }}
  selector:
    matchLabels:
      SELECTOR: {{ .Release.Name }}
  template:
    metadata:
      labels:
        SELECTOR: {{ .Release.Name }}
    spec:
      containers:
      - name: main
        image: registry.example.com/web:{{ required "tag is required" .Values.tag }}
{{- if .Values.KEY }}
        volumeMounts:
        - name: data
          mountPath: /data
      volumes:
      - name: data
        persistentVolumeClaim:
          claimName: {{ .Release.Name }}-CLAIM
{{- end }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}-pages
data:
  banner: BANNER
{{- if .Values.KEY }}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: {{ .Release.Name }}-CLAIM
  annotations: {KEEP}
spec:
  accessModes: [ReadWriteOnce]
  resources:
    requests:
      storage: {{ .Values.size }}
{{- end }}
`

// strictSchema refuses unknown values. It takes the key that turns the claim on.
const strictSchema = `{"type": "object", "additionalProperties": false, "properties": {
  %q: {"type": "boolean"}, "tag": {"type": "string"}, "size": {"type": "string"}, "replicas": {"type": "integer"}}}
`

func (c chart) write(files flux.Files, folder string) {
	keep := ""
	if c.keep {
		keep = "helm.sh/resource-policy: keep"
	}

	files[folder+"/Chart.yaml"] = encode(fields{"apiVersion": "v2", "name": "web", "version": c.version})
	files[folder+"/values.yaml"] = encode(fields{c.key: false, "tag": "1", "size": "2Gi", "replicas": 1})
	placeholders := strings.NewReplacer(
		"SELECTOR", c.selector,
		"BANNER", c.banner,
		"KEY", c.key,
		"CLAIM", c.claim,
		"KEEP", keep,
	)
	files[folder+"/templates/all.yaml"] = placeholders.Replace(templates)
	if c.strict {
		files[folder+"/values.schema.json"] = fmt.Sprintf(strictSchema, c.key)
	}
}

// release is a HelmRelease, or the chart source of an Application.
type release struct {
	// version is that of a published chart. Without one, the chart is the one in Git.
	version     string
	releaseName string
	values      fields
	// valuesIn is the spec, or a file: a ConfigMap for Flux, a values file for Argo CD.
	valuesIn   place
	valuesName string
	byRevision bool
	uninstalls bool
}

// newRelease draws a release with a claim, of a published chart or of the chart in Git.
func (f *fleet) newRelease(name string) *release {
	r := &release{
		values:     fields{"persistence": true},
		valuesIn:   pick(f, []place{inSpec, inSpec, inFile}),
		valuesName: name + "-values",
	}
	if f.oneIn(2) {
		r.version = "1.0.0"
		f.published = true
	} else {
		r.byRevision = f.oneIn(3)
		f.chart.keep = f.oneIn(8)
	}
	return r
}

// releases returns the releases of all units that fit.
func (f *fleet) releases(fits func(*release) bool) []*release {
	var found []*release
	for _, u := range f.units {
		if u.release != nil && fits(u.release) {
			found = append(found, u.release)
		}
		for _, i := range u.itemsOf(helmRelease) {
			if fits(i.release) {
				found = append(found, i.release)
			}
		}
	}
	return found
}

func anyRelease(*release) bool    { return true }
func inGit(r *release) bool       { return r.version == "" }
func isPublished(r *release) bool { return r.version != "" }

func (r *release) renameKey(from, to string) {
	if value, ok := r.values[from]; ok && from != to {
		r.values[to] = value
		delete(r.values, from)
	}
}

func indent(text string) string {
	return strings.ReplaceAll(strings.TrimSuffix(text, "\n"), "\n", "\n  ") + "\n"
}
