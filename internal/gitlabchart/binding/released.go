package binding

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// Operators released up to commit 14ee4862 recorded the location of GitLab's data as English descriptions:
//
//	{"format": "2", "rails-keys": "Secret \"gitlab-rails-secret\"", "database/main of webservice": "pg:5432/gitlab"}
//
// This file converts between that format and the types ID and Place. Its wording must never change: clusters still
// have such records, and the AnnotationAccept entries in users' repositories are digests of these descriptions.
// Messages use Place.String instead.

// parseDescriptions converts a record in the released format to a Set.
func parseDescriptions(record map[string]string) Set {
	// The first format (commit bbbcee83) stored less detail, and did not have this key.
	const formatKey = "format"

	set := Set{Places: map[ID]Place{}, coarse: record[formatKey] == ""}
	allWordings := releasedWordings()
	for key, description := range record {
		if key == formatKey || description == "" {
			continue
		}

		id := parseReleasedKey(key)
		set.Places[id] = allWordings.parsePlace(id.Kind, description)
	}
	return set
}

// parseReleasedKey parses a key of the form KIND or KIND/NAME, such as "database/main of webservice".
func parseReleasedKey(key string) ID {
	kind, name, _ := strings.Cut(key, "/")
	if Kind(kind) != Database {
		return ID{Kind: Kind(kind), Name: name}
	}

	for component, suffix := range releasedDatabaseSuffixes() {
		if database, found := strings.CutSuffix(name, suffix); found {
			return databaseID(component, database)
		}
	}

	database, component, _ := strings.Cut(name, " of ")
	return databaseID(component, database)
}

// releasedName returns the NAME part of the binding's key, such as "main of webservice".
func (id ID) releasedName() string {
	if id.Component == "" {
		return id.Name
	}
	if suffix, found := releasedDatabaseSuffixes()[id.Component]; found {
		return id.Name + suffix
	}
	return id.Name + " of " + id.Component
}

// releasedDatabaseSuffixes returns the end of the key for each component that does not run Rails.
// Among them only ClickHouse has named databases, so only its suffix starts with a space.
func releasedDatabaseSuffixes() map[string]string {
	return map[string]string{
		clickHouse: " in ClickHouse",
		praefect:   "of Praefect",
		registry:   "of the registry",
		openBao:    "of OpenBao",
	}
}

// wordings is a list of the forms that a description can take. Parsing tries them in order.
type wordings []wording

// releasedWordings returns every form of description that the released operators wrote.
func releasedWordings() wordings {
	const (
		seal     = `{provider} key {"name"}`
		previous = `, rotated from {provider} key {"previousName"}`
	)
	stores := []Kind{Volume, RegistryStorage, ObjectStore}

	return wordings{
		newWording(typeSecret, `Secret {"name"}`, RailsKeys, HostKeys, UnsealKey),
		newWording(typeSecret, `Secret {"name"} in namespace {namespace}`, RailsKeys, HostKeys, UnsealKey),

		newWording(typeSecretKey, `key {"key"} of Secret {"name"}`, stores...),
		newWording(typePodDisk, `the pod's own disk`, stores...),
		newWording(typeNoStorage, `no storage`, stores...),
		newWording(typeClaimTemplate, `the claims {"name"}`, stores...),
		newWording(typeClaimTemplate, `folder {"folder"} of the claims {"name"}`, stores...),
		newWording(typeClaim, `claim {"name"}`, stores...),
		newWording(typeClaim, `folder {"folder"} of claim {"name"}`, stores...),
		newWording(typeVolume, `volume {"name"}`, stores...),
		newWording(typeVolume, `folder {"folder"} of volume {"name"}`, stores...),
		newWording(typeMinIO, `the bundled MinIO`, stores...),
		newWording(typeMinIO, `bucket {"name"} of the bundled MinIO`, stores...),
		newWording(typeLocalStore, `a local store in {"folder"}`, ObjectStore),
		newWording(typeLocalStore, `a local store`, ObjectStore),

		newWording(typeInDatabase, `the database`, RegistryMetadata),
		newWording(typeInStorage, `the storage`, RegistryMetadata),
		newWording(typePreferDatabase, `the database if the storage has none`, RegistryMetadata),

		newWording(typePod, `pod {"name"}`, GitalyStorage),
		newWording(typeRenamedPod, `pod {"name"}, whose StatefulSet has another name`, GitalyStorage),
		newWording(typePraefect, `Praefect`, GitalyStorage),
		newWording(typeAddress, `{host}`, GitalyStorage),
		newWording(typeEndpoint, `tcp://{host}`, gitalyEndpoint),
		newWording(typeEndpoint, `tls://{host}`, gitalyEndpoint).withTLS(),
		newWording(typeStorage, `storage {"name"}`, PraefectNode),

		newWording(typeURLInSecret, `the URL in key {"key"} of Secret {"name"}`, Database),
		newWording(typeURLInConfigMap, `the URL in ConfigMap {name}, key {key}`, Database),
		newWording(typeURLInVariable, `the URL in {name}`, Database),
		newWording(typeCluster, `the cluster of {nodes}`, Redis),
		newWording(typeSentinels, `{name}/{database} behind the Sentinels {nodes}`, Redis),
		newWording(typeServer, `{host}:{port}/{database} with TLS`, Redis).withTLS(),
		newWording(typeServer, `{host}:{port}/{database}`, Database, Redis),
		newWording(typeServer, `{host}/{database}`, Database, Redis),

		newWording(typeLDAPHosts, `the hosts of {"name"}`, LDAPServer),

		newWording(typeSeal, seal+` in {key}`+previous+` in {previousKey}`, Seal),
		newWording(typeSeal, seal+` in {key}`+previous, Seal),
		newWording(typeSeal, seal+previous+` in {previousKey}`, Seal),
		newWording(typeSeal, seal+previous, Seal),
		newWording(typeSeal, seal+` in {key}`, Seal),
		newWording(typeSeal, seal, Seal),

		// This wording matches any description, so it must come last.
		newWording(typeNamed, `{name}`),
	}
}

// parsePlace parses a description with the first wording that matches. It returns the zero Place if none does.
func (list wordings) parsePlace(kind Kind, description string) Place {
	if description == "" {
		return Place{}
	}

	for _, w := range list {
		if len(w.kinds) > 0 && !slices.Contains(w.kinds, kind) {
			continue
		}
		if place, matches := w.parse(description); matches {
			return place
		}
	}
	return Place{}
}

// describe is the inverse of parsePlace. It returns the shortest description that parses back to the same place.
func (list wordings) describe(place Place) string {
	if place.IsZero() {
		return ""
	}

	var candidates []string
	for _, w := range list {
		if w.base.Type != place.Type {
			continue
		}

		description := w.format(place)
		if parsed, matches := w.parse(description); matches && parsed == place {
			candidates = append(candidates, description)
		}
	}

	if len(candidates) == 0 {
		// No wording can express this place, but its digest must still differ from the digests of other places.
		return fmt.Sprintf("%s %q", place.Type, place.Fields())
	}
	return slices.MinFunc(candidates, func(a, b string) int { return cmp.Compare(len(a), len(b)) })
}

// wording is one form of a description. It can both format and parse a place.
type wording struct {
	// kinds lists the kinds of bindings that use the wording. An empty list means all kinds.
	kinds []Kind
	// base holds the fields that the wording itself implies, such as the type.
	base Place
	// template is the description with placeholders: {host} stands for a field, and {"name"} for a quoted field.
	template string
	// pattern matches a description, with one group for each placeholder.
	pattern *regexp.Regexp
}

// placeholderPattern matches a placeholder in a template, and captures its opening quote and its field name.
var placeholderPattern = regexp.MustCompile(`\{("?)(\w+)"?\}`)

func newWording(placeType PlaceType, template string, kinds ...Kind) wording {
	// The literal parts surround the placeholders, so there is one more of them.
	literals := placeholderPattern.Split(template, -1)

	var expression strings.Builder
	expression.WriteString(regexp.QuoteMeta(literals[0]))
	for i, placeholder := range placeholderPattern.FindAllString(template, -1) {
		expression.WriteString(captureGroupFor(placeholder))
		expression.WriteString(regexp.QuoteMeta(literals[i+1]))
	}

	return wording{
		kinds:    kinds,
		base:     Place{Type: placeType},
		template: template,
		pattern:  regexp.MustCompile("(?s)^" + expression.String() + "$"),
	}
}

// withTLS returns a copy of the wording for places that use TLS.
func (w wording) withTLS() wording {
	w.base.TLS = true
	return w
}

// parse returns the place in a description, and false if the description has another form.
func (w wording) parse(description string) (Place, bool) {
	groups := w.pattern.FindStringSubmatch(description)
	if groups == nil {
		return Place{}, false
	}

	place := w.base
	for i, placeholder := range placeholderPattern.FindAllString(w.template, -1) {
		fieldName, isQuoted := parsePlaceholder(placeholder)
		value := groups[i+1]
		if isQuoted {
			// A value with an invalid escape sequence is kept as it was written.
			if unquoted, err := strconv.Unquote(value); err == nil {
				value = unquoted
			}
		}
		*place.fieldByName(fieldName) = value
	}

	place.Nodes = strings.ReplaceAll(place.Nodes, ", ", ",")
	return place, true
}

// format fills the template with the fields of a place.
func (w wording) format(place Place) string {
	place.Nodes = strings.ReplaceAll(place.Nodes, ",", ", ")

	return placeholderPattern.ReplaceAllStringFunc(w.template, func(placeholder string) string {
		fieldName, isQuoted := parsePlaceholder(placeholder)
		value := *place.fieldByName(fieldName)
		if isQuoted {
			return strconv.Quote(value)
		}
		return value
	})
}

// captureGroupFor returns the regular expression that captures the value of a placeholder.
func captureGroupFor(placeholder string) string {
	fieldName, isQuoted := parsePlaceholder(placeholder)
	switch {
	case isQuoted:
		return `("(?:[^"\\]|\\.)*")`
	case fieldName == "port": // The host before it can contain colons, as in fd00::1:5432/gitlab.
		return `([^:/]*)`
	default:
		return `(.*?)`
	}
}

func parsePlaceholder(placeholder string) (fieldName string, isQuoted bool) {
	match := placeholderPattern.FindStringSubmatch(placeholder)
	return match[2], match[1] != ""
}

// fieldByName returns a pointer to the field that a placeholder names.
func (p *Place) fieldByName(name string) *string {
	fields := map[string]*string{
		"name":         &p.Name,
		"namespace":    &p.Namespace,
		"key":          &p.Key,
		"folder":       &p.Folder,
		"host":         &p.Host,
		"port":         &p.Port,
		"database":     &p.Database,
		"nodes":        &p.Nodes,
		"provider":     &p.Provider,
		"previousName": &p.PreviousName,
		"previousKey":  &p.PreviousKey,
	}
	return fields[name]
}
