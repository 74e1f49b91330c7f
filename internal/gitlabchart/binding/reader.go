package binding

import (
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/gitlabchart/layout"
	"github.com/portcullis-operator/portcullis/internal/kube/references"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// anyApp selects the ConfigMaps of all components when a file is looked up.
const anyApp = ""

// Values returns the chart value at a dotted path such as "global.psql.host", or the chart's default for that path.
type Values func(path string) any

// reader inspects the objects of one GitLab release. Its read methods collect the release's bindings, which say
// where each kind of data is stored.
type reader struct {
	*Files

	namespace string
	objects   []*unstructured.Unstructured
	// chartValues looks up the values that the objects were rendered with. It is nil if they are unknown.
	chartValues Values
	// removedServices lists the Services that the previous revision of the release had, and that objects does not.
	removedServices []string

	// set holds the bindings that were found so far.
	set Set
	// hasRailsSettings means that the main configuration file of Rails was found and parsed.
	hasRailsSettings bool
	// virtualStorages lists the storages that the release's own Praefect serves.
	virtualStorages []string
}

// newReader returns a reader that caches parsed files in f. If f is nil, the reader gets its own cache.
func (f *Files) newReader(objects []*unstructured.Unstructured, namespace string) *reader {
	if f == nil {
		f = &Files{}
	}

	return &reader{
		Files:     f,
		namespace: namespace,
		objects:   objects,
		set:       Set{Places: map[ID]Place{}, coarsePlaces: map[ID]Place{}},
	}
}

// readBindings fills r.set with all bindings of the release. chartValues may be nil.
func (r *reader) readBindings(chartValues Values) {
	r.chartValues = chartValues

	r.readPods()
	r.readPraefect() // This finds the virtual storages, which readRails needs.
	r.readRails()
	r.readRegistry()
	r.readOpenBao()
	r.readRailsEnvironment()
	r.readPersistentValues()
}

// add is like addByID for a binding that its kind and name identify.
func (r *reader) add(kind Kind, name string, place Place) {
	r.addByID(ID{Kind: kind, Name: name}, place)
}

// addByID records the place of a binding, unless the place is unknown (zero) or the binding already has a place.
func (r *reader) addByID(id ID, place Place) {
	if !place.IsZero() && !r.hasBinding(id) {
		r.set.Places[id] = place
	}
}

func (r *reader) hasBinding(id ID) bool {
	return !r.set.Places[id].IsZero()
}

// hasKind reports whether any binding of a kind was found.
func (r *reader) hasKind(kind Kind) bool {
	for id := range r.set.Places {
		if id.Kind == kind {
			return true
		}
	}
	return false
}

// chartValue returns the chart value at a dotted path, or nil if the values are unknown.
func (r *reader) chartValue(path string) any {
	if r.chartValues == nil {
		return nil
	}
	return r.chartValues(path)
}

// isSet reports whether the chart value at a dotted path is a number or a non-empty string.
func (r *reader) isSet(path string) bool {
	return references.ScalarText(r.chartValue(path)) != ""
}

// isTrue reports whether the chart value at a dotted path is the boolean true.
func (r *reader) isTrue(path string) bool {
	return r.chartValue(path) == true
}

// productionSettings returns the "production" section of one of a Rails component's configuration files.
func (r *reader) productionSettings(app, fileName string) map[string]any {
	return mapAt(r.decodeFile(app, fileName), "production")
}

// decodeFile returns the content of a component's YAML or JSON file, which the caller must not modify.
// A file that cannot be parsed is added to Set.Unread, so that the user can be warned about it.
func (r *reader) decodeFile(app, fileName string) map[string]any {
	settings, err := r.decodeCached(r.fileText(app, fileName))
	if err != nil && !slices.Contains(r.set.Unread, fileName) {
		r.set.Unread = append(r.set.Unread, fileName)
	}
	return settings
}

// fileText returns a file from the first ConfigMap of a component that has the file, or "".
func (r *reader) fileText(app, fileName string) string {
	var withOtherLabels []*unstructured.Unstructured
	for _, object := range r.objects {
		text := values.StringAt(object.Object, "data", fileName)
		if text == "" || object.GetKind() != "ConfigMap" {
			continue
		}

		if app == anyApp || layout.ComponentOf(object) == app {
			return text
		}
		withOtherLabels = append(withOtherLabels, object)
	}

	if len(withOtherLabels) == 0 {
		return ""
	}

	// Flux's commonMetadata can replace the labels of a ConfigMap, but not the labels of the pods that mount it.
	workloads := slices.Concat(r.workloads(app), r.jobs(app))
	mounted := configMapsOf(workloads...)
	for _, configMap := range withOtherLabels {
		if slices.Contains(mounted, configMap.GetName()) {
			return values.StringAt(configMap.Object, "data", fileName)
		}
	}
	return ""
}

// mapAt returns the map at a path, or nil if the value is missing or has another type.
func mapAt(root any, path ...string) map[string]any {
	found, _ := values.At(root, path...).(map[string]any)
	return found
}
