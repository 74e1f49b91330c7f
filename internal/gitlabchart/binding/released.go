package binding

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// This file has the words with which releases up to 14ee4862 stored bindings. They must never change: records have them, and the
// values of AnnotationAccept in users' repositories are digests of them. Messages use Place.String instead.

// wording is one form of a released description. In its text, {FIELD} stands for a field, and
// {"FIELD"} for a quoted one.
type wording struct {
	kinds   []Kind
	base    Place
	text    string
	pattern *regexp.Regexp
}

var placeholder = regexp.MustCompile(`\{("?)(\w+)"?\}`)

func newWording(base Place, text string, kinds ...Kind) wording {
	literals := placeholder.Split(text, -1)
	var pattern strings.Builder
	for i, field := range placeholder.FindAllStringSubmatch(text, -1) {
		group := `(.*?)`
		if field[1] != "" {
			group = `("(?:[^"\\]|\\.)*")`
		} else if field[2] == "port" {
			group = `([^:/]*)`
		}
		pattern.WriteString(regexp.QuoteMeta(literals[i]) + group)
	}
	pattern.WriteString(regexp.QuoteMeta(literals[len(literals)-1]))
	return wording{kinds: kinds, base: base, text: text, pattern: regexp.MustCompile("(?s)^" + pattern.String() + "$")}
}

// wordings are tried in their order. One without kinds is for all.
type wordings []wording

func releasedWordings() wordings {
	of := func(t PlaceType, text string, kinds ...Kind) wording {
		return newWording(Place{Type: t}, text, kinds...)
	}
	stores := []Kind{Volume, RegistryStorage, ObjectStore}
	const seal, previous = `{provider} key {"name"}`, `, rotated from {provider} key {"previousName"}`
	return wordings{
		of(typeSecret, `Secret {"name"}`, RailsKeys, HostKeys, UnsealKey),
		of(typeSecret, `Secret {"name"} in namespace {namespace}`, RailsKeys, HostKeys, UnsealKey),
		of(typeSecretKey, `key {"key"} of Secret {"name"}`, stores...),
		of(typePodDisk, `the pod's own disk`, stores...),
		of(typeNoStorage, `no storage`, stores...),
		of(typeClaimTemplate, `the claims {"name"}`, stores...),
		of(typeClaimTemplate, `folder {"folder"} of the claims {"name"}`, stores...),
		of(typeClaim, `claim {"name"}`, stores...),
		of(typeClaim, `folder {"folder"} of claim {"name"}`, stores...),
		of(typeVolume, `volume {"name"}`, stores...),
		of(typeVolume, `folder {"folder"} of volume {"name"}`, stores...),
		of(typeMinIO, `the bundled MinIO`, stores...),
		of(typeMinIO, `bucket {"name"} of the bundled MinIO`, stores...),
		of(typeLocalStore, `a local store in {"folder"}`, ObjectStore),
		of(typeLocalStore, `a local store`, ObjectStore),
		of(typeInDatabase, `the database`, RegistryMetadata),
		of(typeInStorage, `the storage`, RegistryMetadata),
		of(typePreferDatabase, `the database if the storage has none`, RegistryMetadata),
		of(typePod, `pod {"name"}`, GitalyStorage),
		of(typeRenamedPod, `pod {"name"}, whose StatefulSet has another name`, GitalyStorage),
		of(typePraefect, `Praefect`, GitalyStorage),
		of(typeAddress, `{host}`, GitalyStorage),
		of(typeEndpoint, `tcp://{host}`, gitalyEndpoint),
		newWording(Place{Type: typeEndpoint, TLS: true}, `tls://{host}`, gitalyEndpoint),
		of(typeStorage, `storage {"name"}`, PraefectNode),
		of(typeURLInSecret, `the URL in key {"key"} of Secret {"name"}`, Database),
		of(typeURLInConfigMap, `the URL in ConfigMap {name}, key {key}`, Database),
		of(typeURLInVariable, `the URL in {name}`, Database),
		of(typeCluster, `the cluster of {nodes}`, Redis),
		of(typeSentinels, `{name}/{database} behind the Sentinels {nodes}`, Redis),
		newWording(Place{Type: typeServer, TLS: true}, `{host}:{port}/{database} with TLS`, Redis),
		of(typeServer, `{host}:{port}/{database}`, Database, Redis),
		of(typeServer, `{host}/{database}`, Database, Redis),
		of(typeLDAPHosts, `the hosts of {"name"}`, LDAPServer),
		of(typeSeal, seal+` in {key}`+previous+` in {previousKey}`, Seal),
		of(typeSeal, seal+` in {key}`+previous, Seal),
		of(typeSeal, seal+previous+` in {previousKey}`, Seal),
		of(typeSeal, seal+previous, Seal),
		of(typeSeal, seal+` in {key}`, Seal),
		of(typeSeal, seal, Seal),
		of(typeNamed, `{name}`),
	}
}

func (p *Place) field(name string) *string {
	return map[string]*string{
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
	}[name]
}

func (w wording) parse(text string) (Place, bool) {
	found := w.pattern.FindStringSubmatch(text)
	place := w.base
	if found == nil {
		return Place{}, false
	}

	for i, field := range placeholder.FindAllStringSubmatch(w.text, -1) {
		value := found[i+1]
		if unquoted, err := strconv.Unquote(value); field[1] != "" && err == nil {
			value = unquoted
		}
		*place.field(field[2]) = value
	}

	place.Nodes = strings.ReplaceAll(place.Nodes, ", ", ",")
	return place, true
}

func (w wording) format(place Place) string {
	place.Nodes = strings.ReplaceAll(place.Nodes, ",", ", ")
	return placeholder.ReplaceAllStringFunc(w.text, func(written string) string {
		field := placeholder.FindStringSubmatch(written)
		if field[1] != "" {
			return strconv.Quote(*place.field(field[2]))
		}
		return *place.field(field[2])
	})
}

// parsePlace reads a released description.
func (all wordings) parsePlace(kind Kind, text string) Place {
	for _, w := range all {
		if text == "" || (len(w.kinds) > 0 && !slices.Contains(w.kinds, kind)) {
			continue
		}
		if place, fits := w.parse(text); fits {
			return place
		}
	}
	return Place{}
}

// describe is the inverse of parsePlace: the shortest wording that has every field. A place without
// one is told apart by its fields.
func (all wordings) describe(p Place) string {
	var texts []string
	for _, w := range all {
		if w.base.Type != p.Type {
			continue
		}
		if again, _ := w.parse(w.format(p)); again == p {
			texts = append(texts, w.format(p))
		}
	}

	switch {
	case p.IsZero():
		return ""
	case len(texts) == 0:
		return fmt.Sprintf("%s %q", p.Type, p.Fields())
	}

	return slices.MinFunc(texts, func(a, b string) int { return cmp.Compare(len(a), len(b)) })
}

// releasedComponents are the ends of the released names of databases that do not belong to Rails.
func releasedComponents() map[string]string {
	return map[string]string{
		clickHouse: " in ClickHouse",
		praefect:   "of Praefect",
		registry:   "of the registry",
		openBao:    "of OpenBao",
	}
}

// releasedName is the part of a released key after the kind.
func (id ID) releasedName() string {
	if suffix, other := releasedComponents()[id.Component]; other || id.Component == "" {
		return id.Name + suffix
	}
	return id.Name + " of " + id.Component
}

func parseID(key string) ID {
	kind, name, _ := strings.Cut(key, "/")
	id := ID{Kind: Kind(kind), Name: name}
	if id.Kind != Database {
		return id
	}
	for component, suffix := range releasedComponents() {
		if database, found := strings.CutSuffix(name, suffix); found {
			return ID{Kind: Database, Name: database, Component: component}
		}
	}
	id.Name, id.Component, _ = strings.Cut(name, " of ")
	return id
}

// parseDescriptions reads a released record, which has a description for each KIND or KIND/NAME.
// That of bbbcee83 has no key "format".
func parseDescriptions(described map[string]string) Set {
	const keyFormat = "format"
	set := Set{Places: map[ID]Place{}, coarse: described[keyFormat] == ""}
	all := releasedWordings()
	for key, text := range described {
		if id := parseID(key); key != keyFormat && text != "" {
			set.Places[id] = all.parsePlace(id.Kind, text)
		}
	}
	return set
}
