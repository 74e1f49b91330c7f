package repo

import (
	"cmp"
	"encoding/base64"
	"fmt"
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/memo"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/repo/remote"
)

// Cluster holds by name what the resources of one cluster refer to: others of that cluster, files
// that stand for themselves, and the chart sources of any cluster.
type Cluster struct {
	snapshot *Snapshot
	name     string
	// own wins over shared, and of those the first.
	own        store
	shared     []store
	apiServers memo.Map[string, string]
}

type store map[collection]map[string]*Document

// collection is where a name stands for one resource.
type collection struct{ kind, namespace string }

func (s store) add(d *Document) {
	in := collection{d.GetKind(), cmp.Or(d.GetNamespace(), DefaultNamespace)}
	if s[in] == nil {
		s[in] = map[string]*Document{}
	}
	s[in][d.GetName()] = d
}

// SetNamespace does what kubectl -n does to the GitLab resources, and to the objects that they take values from.
func (r *Snapshot) SetNamespace(namespace string) {
	for _, d := range r.Documents {
		holdsValues := d.GetKind() == "ConfigMap" || d.GetKind() == "Secret"
		if d.GetNamespace() == "" && (holdsValues || GroupOf(d.GetAPIVersion()) == GroupApps) {
			d.Unstructured = *d.DeepCopy() // Equal objects are shared.
			d.SetNamespace(namespace)
			r.Cluster(d.Cluster).own.add(d)
		}
	}
}

// index sorts the documents into their clusters. Files that stand for themselves see the resources of every cluster.
func (r *Snapshot) index() {
	all := store{}
	shared := store{}
	r.generators = map[string]*Document{}
	r.clusters = map[string]*Cluster{"": {snapshot: r, own: store{}, shared: []store{all}}}
	for _, d := range r.Documents {
		if r.clusters[d.Cluster] == nil {
			r.clusters[d.Cluster] = &Cluster{snapshot: r, name: d.Cluster, own: store{}, shared: []store{shared}}
		}
		if name := d.generatedName(); name != "" {
			r.generators[name] = d
		}
		if !d.referable() {
			continue
		}

		r.clusters[d.Cluster].own.add(d)
		all.add(d)
		if d.Cluster == "" || GroupOf(d.GetAPIVersion()) == flux.GroupSource {
			shared.add(d)
		}
	}
}

// RoutesIn returns a cluster that has only the routes, Gateways and policies among some documents.
// One without a namespace gets the given one.
func RoutesIn(namespace string, documents []*Document) *Cluster {
	r := &Snapshot{}
	for _, d := range documents {
		if !routesTraffic(GroupOf(d.GetAPIVersion()), d.GetKind()) {
			continue
		}
		route := &Document{Unstructured: *d.DeepCopy(), File: d.File}
		if route.GetKind() != "GatewayClass" {
			route.SetNamespace(cmp.Or(route.GetNamespace(), namespace))
		}
		r.Documents = append(r.Documents, route)
	}
	r.index()
	return r.Cluster("")
}

// Cluster returns the resources of a cluster. A name that no document has stands for the files that belong to none.
func (r *Snapshot) Cluster(name string) *Cluster { return cmp.Or(r.clusters[name], r.clusters[""]) }

// referable reports whether other resources may refer to a document, and reads the data of a ConfigMap or Secret.
func (d *Document) referable() bool {
	kind := d.GetKind()
	version := d.GetAPIVersion()
	if version != "v1" || (kind != "ConfigMap" && kind != "Secret") {
		return GroupOf(version) == GroupApps || GroupOf(version) == flux.GroupSource || (version == "v1" && kind == "Namespace") ||
			(GroupOf(version) == argocd.Group && d.File != stdin) ||
			GroupOf(version) == groupHarbor ||
			routesTraffic(GroupOf(version), kind)
	}
	d.Data, d.DataFaults = d.ReadData()
	if d.StringMap("labels")[object.LabelConfigSource] != "true" &&
		d.StringMap("annotations")[object.AnnotationConfigSource] != "true" {
		d.DataFaults = nil
	}
	return true
}

// routesTraffic reports whether a kind can be a part of the way from outside to a Service.
func routesTraffic(group, kind string) bool {
	switch group {
	case "gateway.networking.k8s.io", "gateway.envoyproxy.io":
		return true
	case "":
		return kind == "Service"
	}
	return slices.Contains(
		[]string{"Ingress", "Route", "IngressRoute", "IngressRouteTCP", "HTTPProxy", "VirtualService"},
		kind,
	)
}

// Find returns a resource; an empty namespace is the default one.
func (c *Cluster) Find(kind, namespace, name string) (*Document, bool) {
	in := collection{kind, cmp.Or(namespace, DefaultNamespace)}
	found := c.own[in][name]
	for _, s := range c.shared {
		found = cmp.Or(found, s[in][name])
	}
	return found, found != nil
}

// All returns the resources of a kind and a namespace by name.
func (c *Cluster) All(kind, namespace string) map[string]*Document {
	in := collection{kind, cmp.Or(namespace, DefaultNamespace)}
	out := map[string]*Document{}
	for _, s := range slices.Backward(c.shared) {
		maps.Copy(out, s[in])
	}
	maps.Copy(out, c.own[in])
	return out
}

// Resource returns the content of a resource, nil for an unknown one. The source of a chart may
// stand anywhere in the repository. For a Secret that a controller creates, it returns the resource
// that asks for it, such as an ExternalSecret.
func (c *Cluster) Resource(group, kind, namespace, name string) map[string]any {
	if found, ok := c.Find(kind, namespace, name); ok {
		return found.Object
	}
	if generator := c.snapshot.generators[name]; group == "" && generator != nil {
		return generator.Object
	}
	if group == flux.GroupSource {
		return c.snapshot.chartSource(kind, namespace, name)
	}
	return nil
}

// Repository returns a revision of a Git repository.
func (c *Cluster) Repository(url, ref string) (remote.Tree, error) {
	return c.snapshot.options.Repositories.Open(url, ref)
}

// generatedName returns the name of the Secret or ConfigMap that a controller makes from a resource, empty for none.
func (d *Document) generatedName() string {
	kind := d.GetKind()
	if kind == "Secret" ||
		(!strings.HasSuffix(kind, "Secret") && !slices.Contains([]string{"Certificate", "OnePasswordItem", "ObjectBucketClaim", "Bundle"}, kind)) {
		return ""
	}
	for _, field := range [][]string{{"spec", "target", "name"}, {"spec", "destination", "name"}, {"spec", "secretName"}} {
		if name, _, _ := unstructured.NestedString(d.Object, field...); name != "" {
			return name
		}
	}
	return d.GetName()
}

// ReadData returns the data of a ConfigMap or a Secret as the API server would store it, and the
// faults it would refuse. They never quote a value.
func (d *Document) ReadData() (map[string]string, []finding.Fault) {
	out := map[string]string{}
	isSecret := d.GetKind() == "Secret"
	fields := []string{"data"}
	if isSecret {
		fields = append(fields, "stringData")
	}

	var faults []finding.Fault
	for _, field := range fields {
		table, ok := d.Object[field].(map[string]any)
		if !ok && d.Object[field] != nil {
			faults = append(faults, finding.Fault{Code: finding.FieldInvalid, Field: field, Message: "must be a map"})
		}

		for _, key := range slices.Sorted(maps.Keys(table)) {
			value, problem, remedy := dataValue(table[key], isSecret && field == "data")
			if problem != "" {
				faults = append(faults, finding.Fault{
					Code:    finding.FieldInvalid,
					Field:   field + "." + key,
					Message: problem,
				}.Advise(remedy))
				continue
			}
			out[key] = value
		}
	}

	return out, faults
}

func dataValue(value any, encoded bool) (text, problem, remedy string) {
	text, ok := value.(string)
	switch {
	case value == nil:
		return "", "", "" // the API server stores null as an empty value
	case !ok:
		return "", "must be a string", "quote it, or write it as a block with |"
	case !encoded:
		return text, "", ""
	}

	decoded, err := base64.StdEncoding.DecodeString(text)
	if err != nil {
		return "", "invalid base64", "use stringData for plain text"
	}

	return string(decoded), "", ""
}

// StringMap returns the texts of the labels or the annotations. A value of another type, which the
// API server refuses, does not hide the others.
func (d *Document) StringMap(field string) map[string]string {
	metadata, _ := d.Object["metadata"].(map[string]any)
	table, _ := metadata[field].(map[string]any)
	out := make(map[string]string, len(table))
	for key, v := range table {
		if text, ok := v.(string); ok {
			out[key] = text
		}
	}
	return out
}

// FileLine returns where a document starts, as FILE:LINE.
func (d *Document) FileLine() string {
	at := d.Position("")
	return fmt.Sprintf("%s:%d", at.File, at.Line)
}
