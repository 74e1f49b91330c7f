package binding

import (
	"cmp"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/gitlabchart/layout"
	"github.com/portcullis-operator/portcullis/internal/kube/references"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// reader collects the places of one release.
type reader struct {
	*Files
	namespace string
	objects   []*unstructured.Unstructured
	// values are what the objects were rendered with, or nil.
	values Values
	set    Set
	// hasRailsSettings says that the main configuration of Rails was found.
	hasRailsSettings bool
	// virtual are the storages of the release's own Praefect.
	virtual []string
	// removed are the Services that the release had before these objects.
	removed []string
}

func (r *reader) add(kind Kind, name string, place Place) {
	r.addPlace(ID{Kind: kind, Name: name}, place)
}

// addPlace keeps the first place of a binding. A zero one is not known.
func (r *reader) addPlace(id ID, place Place) {
	if !place.IsZero() && r.set.Places[id].IsZero() {
		r.set.Places[id] = place
	}
}

// has reports whether a binding of a kind was found.
func (r *reader) has(kind Kind) bool {
	for id := range r.set.Places {
		if id.Kind == kind {
			return true
		}
	}
	return false
}

// value returns the chart's value at a dotted path. It is nil where only the objects are known.
func (r *reader) value(dotted string) any {
	if r.values == nil {
		return nil
	}
	return r.values(dotted)
}

// isSet reports whether a value names something.
func (r *reader) isSet(dotted string) bool { return references.Text(r.value(dotted)) != "" }

// text returns a file of the first ConfigMap of a component that has it. An empty component stands for any.
func (r *reader) text(app, file string) string {
	var others []*unstructured.Unstructured
	for _, u := range r.objects {
		if text := values.StringAt(u.Object, "data", file); text != "" && u.GetKind() == "ConfigMap" {
			if app == "" || layout.ComponentOf(u) == app {
				return text
			}
			others = append(others, u)
		}
	}

	// Flux's commonMetadata can replace the labels of an object, but not those of its pods.
	for _, u := range others {
		if slices.Contains(configMapsOf(slices.Concat(r.workloads(app), r.jobs(app))), u.GetName()) {
			return values.StringAt(u.Object, "data", file)
		}
	}

	return ""
}

// decode returns the content of a file as text finds it, and notes a file that cannot be read.
func (r *reader) decode(app, file string) map[string]any {
	tree, err := r.decodeERB(r.text(app, file))
	if err != nil && !slices.Contains(r.set.Unread, file) {
		r.set.Unread = append(r.set.Unread, file)
	}
	return tree
}

var (
	templateTag = regexp.MustCompile(`(?s)<%.*?%>|\{%.*?%\}`)
	// actionLine matches a line of nothing but gomplate's actions. They print whole lines, or nothing.
	actionLine = regexp.MustCompile(`(?m)^[ \t]*(?:\{%(?:[^%]|%[^}])*%\}[ \t]*)+$`)
	loadedFile = regexp.MustCompile(`YAML\.load_file\(["']([\w./-]+)["']\)`)
)

// loaded stands in a decoded file before the path of a file that a container loads in its place.
const loaded = "loaded-from:"

// DecodeERB decodes a YAML file that a container completes when it starts, with ERB or gomplate.
// What that prints becomes a word.
func DecodeERB(text string) (map[string]any, error) {
	if strings.Contains(text, "{%") {
		text = actionLine.ReplaceAllString(text, "")
	}
	plain := templateTag.ReplaceAllStringFunc(text, func(tag string) string {
		if file := loadedFile.FindStringSubmatch(tag); file != nil {
			return loaded + file[1]
		}
		if strings.HasPrefix(tag, "<%") && !strings.HasPrefix(tag, "<%=") {
			return ""
		}
		return "unknown"
	})
	return values.Decode([]byte(plain))
}

// host returns one name for a host: a Service has several.
func (r *reader) host(name string) string {
	name = r.withoutClusterDomain(strings.ToLower(name))
	for _, suffix := range []string{".", ".cluster.local", ".svc", "." + r.namespace} {
		name = strings.TrimSuffix(name, suffix)
	}
	return name
}

// withoutClusterDomain ends the name of a Service of the release's namespace at ".svc".
func (r *reader) withoutClusterDomain(host string) string {
	suffix := "." + r.namespace + ".svc"
	if service, _, found := strings.Cut(host, suffix+"."); found {
		return service + suffix
	}
	return host
}

// database returns a database on a server, and is zero without a host.
func (r *reader) database(host, port, name any) Place {
	if references.Text(host) == "" {
		return Place{}
	}
	return Place{
		Type:     typeServer,
		Host:     r.host(references.Text(host)),
		Port:     cmp.Or(references.Text(port), "5432"),
		Database: references.Text(name),
	}
}

// address takes a URL apart. It is empty for one that does not parse.
func address(text string) url.URL {
	if parsed, err := url.Parse(text); err == nil {
		return *parsed
	}
	return url.URL{}
}
