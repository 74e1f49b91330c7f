package chartcheck

import (
	"maps"
	"regexp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/kube/apiserver"
	"github.com/portcullis-operator/portcullis/internal/kube/object"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// UnknownKeys are the keys of a release that have no effect, with what the release does without them.
type UnknownKeys struct {
	Paths     []values.Path
	Effective values.Effective
	// Defaults are those of the chart.
	Defaults map[string]any
	Rendered render.Result
}

// Harmless reports whether one of the keys asks for what happens anyway. It is false where nothing shows that.
// HasRemedy says that the key resembles one that the chart reads.
func (k UnknownKeys) Harmless(path values.Path, hasRemedy bool) bool {
	value, _ := k.Effective.Lookup(path)
	part := k.partOf(path)
	switch {
	case isEmpty(value) && hasRemedy: // It may be meant to clear a default.
		return false
	case part.isSetAnyway(path, value), part.hasCRDsAnyway(path, value):
		return true
	case hasRemedy:
		return false
	}
	return value == "" || part.isOffAnyway(path, value) || part.isOnAnyway(path, value)
}

// chartPart is a release, or the subchart of it that a key is given to.
type chartPart struct {
	UnknownKeys

	root    values.Path
	objects []*unstructured.Unstructured
}

func (k UnknownKeys) partOf(path values.Path) chartPart {
	part := chartPart{UnknownKeys: k}
	subchartOf := func(u *unstructured.Unstructured) values.Path {
		return render.InSubchart(k.Rendered.Templates[object.RefOf(u)], nil)
	}
	all := k.Rendered.WithHooks()
	for _, u := range all {
		if subchart := subchartOf(u); len(subchart) > len(part.root) && path.Within(subchart) {
			part.root = subchart
		}
	}
	for _, u := range all {
		if subchartOf(u).Within(part.root) {
			part.objects = append(part.objects, u)
		}
	}
	return part
}

// isSetAnyway reports whether the values and fields that a key most likely means have its value already. For a map, all its keys must.
func (p chartPart) isSetAnyway(path values.Path, value any) bool {
	if table, isMap := value.(map[string]any); isMap {
		return !slices.ContainsFunc(slices.Collect(maps.Keys(table)), func(key string) bool {
			return !p.isSetAnyway(append(slices.Clip(path), key), table[key])
		})
	}
	if isEmpty(value) {
		return true
	}
	if text, _ := value.(string); strings.Contains(text, ".") && p.mentions(func(field string) bool { return strings.Contains(field, text) }) {
		return true // A version, a host or an address is there for no other reason.
	}
	shortest := 1
	if plainSwitch.MatchString(path[len(path)-1]) {
		shortest = 2 // Any feature has a key of this name.
	}
	longest, agree := 0, false
	compare := func(shared int, other any) {
		switch {
		case shared > longest:
			longest, agree = shared, alike(value, other)
		case shared == longest:
			agree = agree && alike(value, other)
		}
	}
	values.Any(values.At(p.Defaults, p.root...), p.root, func(at values.Path, fallback any) bool {
		if sharedSuffix(path, at) > 0 && !slices.ContainsFunc(p.Paths, at.Within) {
			if written, isWritten := p.Effective.Lookup(at); isWritten {
				fallback = written
			}
			compare(sharedSuffix(path, at), fallback)
		}
		return false
	})
	for _, u := range p.objects {
		if stored, ok := apiserver.Default(u); ok {
			u = stored
		}
		ofItsKind := slices.ContainsFunc(path[:len(path)-1], func(key string) bool { return strings.EqualFold(key, u.GetKind()) })
		values.Any(u.Object, nil, func(at values.Path, field any) bool {
			shared := sharedSuffix(path, at)
			if shared > 0 && ofItsKind { // The type of a Service is meant by service.type.
				shared++
			}
			compare(shared, field)
			return false
		})
	}
	return longest >= shortest && agree
}

func isEmpty(value any) bool { return value == nil || entries(value) == 0 && !values.IsScalar(value) }

var (
	plainSwitch = regexp.MustCompile(`^(enabled?|create|install)$`)
	namedSwitch = regexp.MustCompile(`^(?:enable|install|create)([A-Z]\w+)$|^(\w+)Enabled$`)
)

// featureOf returns the name of what a key switches on or off.
func featureOf(path values.Path) string {
	key := path[len(path)-1]
	if named := namedSwitch.FindStringSubmatch(key); named != nil {
		key = named[1] + named[2]
	} else if plainSwitch.MatchString(key) && len(path) > 1 {
		key = path[len(path)-2]
	}
	return squeezed(key)
}

// holdsOnly reports whether a value is true or false as given, or a map with nothing else.
func holdsOnly(value any, want bool) bool {
	return !values.Any(value, nil, func(_ values.Path, below any) bool {
		_, isMap := below.(map[string]any)
		return !isMap && below != any(want)
	})
}

// squeezed returns a name without case, separators and plural, so that podMonitors is found in pod-monitor.yaml.
func squeezed(name string) string {
	return strings.TrimSuffix(strings.NewReplacer("-", "", "_", "").Replace(strings.ToLower(name)), "s")
}

// mentions reports whether a key or a string of a rendered object matches.
func (p chartPart) mentions(matches func(string) bool) bool {
	return slices.ContainsFunc(p.objects, func(u *unstructured.Unstructured) bool { return values.AnyString(u.Object, matches) })
}

// isNamed reports whether an object, its kind or its template is named after a feature.
func (p chartPart) isNamed(feature string) bool {
	return slices.ContainsFunc(p.objects, func(u *unstructured.Unstructured) bool {
		_, file, _ := strings.Cut(p.Rendered.Templates[object.RefOf(u)], "/")
		return strings.Contains(squeezed(file), feature) || strings.HasSuffix(squeezed(u.GetName()), feature) || squeezed(u.GetKind()) == feature
	})
}

// isOffAnyway reports whether a key switches off a feature of which the render has no trace.
func (p chartPart) isOffAnyway(path values.Path, value any) bool {
	isOff := holdsOnly(value, false) || values.At(value, "enabled") == false
	if !isOff || p.hasCRDs() && namesCRDs(path, value) {
		return false
	}
	feature := featureOf(path)
	return !p.isNamed(feature) && !p.mentions(func(text string) bool { return strings.Contains(squeezed(text), feature) })
}

// isOnAnyway reports whether a key only switches on a feature that is rendered.
func (p chartPart) isOnAnyway(path values.Path, value any) bool {
	key := path[len(path)-1]
	if entries(value) == 1 {
		return values.At(value, "enabled") == true && p.isNamed(featureOf(path))
	}
	isSwitch := plainSwitch.MatchString(key) || namedSwitch.MatchString(key)
	return isSwitch && value == true && p.isNamed(featureOf(path))
}

// hasCRDsAnyway reports whether a key only asks for CRDs, which the release brings. Every chart has another name for that switch.
func (p chartPart) hasCRDsAnyway(path values.Path, value any) bool {
	return holdsOnly(value, true) && namesCRDs(path, value) && p.hasCRDs()
}

func (p chartPart) hasCRDs() bool {
	return len(p.Rendered.Definitions) > 0 ||
		slices.ContainsFunc(p.objects, func(u *unstructured.Unstructured) bool { return u.GetKind() == "CustomResourceDefinition" })
}

func namesCRDs(path values.Path, value any) bool {
	names := func(key string) bool { return strings.Contains(strings.ToLower(key), "crd") }
	return slices.ContainsFunc(path, names) || values.AnyString(value, names)
}
