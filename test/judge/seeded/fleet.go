// Package seeded composes scenarios for the differential suite. A seed chooses a small repository and edits it: with
// ordinary changes and their usual mistakes, or blindly at any file, list entry or field. The edits know nothing of
// their effect.
package seeded

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"

	"sigs.k8s.io/yaml"

	"github.com/portcullis-operator/portcullis/test/flux"
	"github.com/portcullis-operator/portcullis/test/judge"
)

const (
	gitURL    = "https://git.example.com/fleet.git"
	chartsURL = "https://charts.example.com"
	namespace = "shop"
)

// fields is a manifest or a part of one.
type fields = map[string]any

// fleet is the model of a repository. Another order of its random draws gives every seed another scenario.
type fleet struct {
	*rand.Rand
	units []*unit
	sets  []*applicationSet
	chart chart
	// published says that a release takes its chart from the chart repository.
	published bool
	argo      bool
	layout    layout
}

// place is where a setting is written.
type place string

const (
	inManifests     place = "the manifests"
	inKustomization place = "kustomization.yaml"
	inSpec          place = "the spec"
	inFile          place = "a file of its own"
)

// unit is a Kustomization or an Application, with its folder.
type unit struct {
	name string
	// folder has the files, and path is what the spec says.
	folder, path string
	// nested puts a parent between the unit and the root.
	nested                 bool
	kustomize, overlay     bool
	readme                 bool
	namespaceIn, patchesIn place
	prune, force           bool
	prefix, team           string
	items                  []*item
	patches                []patch
	// missing is a file that kustomization.yaml lists although it is gone.
	missing string
	// leftBehind is a former folder, which keeps a file that is no manifest.
	leftBehind string

	// Flux alone.
	wait        bool
	dependsOn   []string
	variables   map[string]string
	variablesIn place

	// Argo CD alone. An Application has either items or a release.
	release           *release
	set               *applicationSet
	finalizer, manual bool
	options           []string
}

// edit changes a fleet and says how. It says nothing if it does not apply to this fleet.
type edit func(*fleet) string

// compose edits the fleet of a seed until the files differ. Half of the seeds edit only blindly, and a fifth do both.
func compose(seed int, start func(*fleet), edits []edit, files func(*fleet) flux.Files) judge.Scenario {
	f := &fleet{Rand: rand.New(rand.NewPCG(uint64(seed), 2)), chart: firstChart()}
	f.layout = f.newLayout()
	start(f)
	s := judge.Scenario{Name: fmt.Sprintf("seed-%03d", seed), Origin: gitURL, Old: files(f), New: files(f)}
	ordinary := 1 + f.IntN(3)
	blind := 0
	switch share := f.IntN(10); {
	case share < 5:
		ordinary = 0
		blind = 1 + f.IntN(2)
	case share < 7:
		ordinary = 1
		blind = 1
	}

	var done []string
	for len(done) < ordinary || blind == 0 && maps.Equal(s.Old, s.New) {
		if description := pick(f, edits)(f); description != "" {
			done = append(done, description)
			s.New = files(f)
		}
	}

	for len(done) < ordinary+blind || maps.Equal(s.Old, s.New) {
		if description := f.editBlindly(s.New); description != "" {
			done = append(done, description)
		}
	}

	s.Why = strings.Join(done, "; ")
	if f.published {
		s.Published = publishedCharts()
	}
	return s
}

// oneIn is true with a probability of 1/n.
func (f *fleet) oneIn(n int) bool { return f.IntN(n) == 0 }

// pick returns any of the choices, or the zero value if there is none.
func pick[T any](f *fleet, choices []T) (chosen T) {
	if len(choices) > 0 {
		chosen = choices[f.IntN(len(choices))]
	}
	return chosen
}

// unit returns any unit that fits, or nil.
func (f *fleet) unit(fits func(*unit) bool) *unit {
	return pick(f, slices.DeleteFunc(slices.Clone(f.units), func(u *unit) bool { return !fits(u) }))
}

func anyUnit(*unit) bool    { return true }
func hasItems(u *unit) bool { return len(u.items) > 0 }

// item returns any item of some kinds with its unit, or nil.
func (f *fleet) item(kinds ...string) (*unit, *item) {
	u := f.unit(func(u *unit) bool { return len(u.itemsOf(kinds...)) > 0 })
	if u == nil {
		return nil, nil
	}
	return u, pick(f, u.itemsOf(kinds...))
}

func (u *unit) itemsOf(kinds ...string) []*item {
	return slices.DeleteFunc(slices.Clone(u.items), func(i *item) bool { return !slices.Contains(kinds, i.kind) })
}

// newUnit adds a unit with a ConfigMap, in any of the layouts.
func (f *fleet) newUnit(name string) *unit {
	for slices.ContainsFunc(f.units, func(u *unit) bool { return u.name == name }) {
		name += "-b"
	}

	u := &unit{
		name:      name,
		folder:    "apps/" + name,
		path:      "apps/" + name,
		prune:     !f.oneIn(8),
		readme:    f.oneIn(3),
		kustomize: f.oneIn(2),
		patchesIn: inSpec,
	}
	u.namespaceIn = pick(f, []place{inManifests, inSpec})
	if u.kustomize {
		u.namespaceIn = pick(f, []place{inManifests, inKustomization, inSpec})
		u.patchesIn = pick(f, []place{inKustomization, inSpec})
	}

	u.items = []*item{newItem(configMap, name+"-settings")}
	f.units = append(f.units, u)
	return u
}

// fill gives a unit a claim or a StatefulSet, and some workloads.
func (f *fleet) fill(u *unit) {
	data := newItem(claim, u.name+"-data")
	if f.oneIn(5) {
		data = newItem(statefulSet, u.name+"-db")
		data.deletesClaims = f.oneIn(2)
	}

	data.kept = f.oneIn(8)
	u.items = append(u.items, data)
	if !f.oneIn(3) {
		web := newItem(deployment, u.name+"-web")
		if data.kind == claim && !f.oneIn(4) {
			web.mounts = data
		}
		u.items = append(u.items, web)
		if f.oneIn(2) {
			exposed := &item{kind: service, name: web.name, file: "service.yaml", app: web.app, annotations: fields{}}
			u.items = append(u.items, exposed)
		}
	}

	hasWidget := func(other *unit) bool { return len(other.itemsOf(widget)) > 0 }
	if f.layout.definition && !slices.ContainsFunc(f.units, hasWidget) {
		u.items = append(u.items, newItem(widget, u.name+"-widget"))
	}
	if f.oneIn(4) {
		u.items = append(u.items, newItem(job, u.name+"-migrate"))
	}
}

// manifest adds the type and the metadata to the body of an object.
func manifest(apiVersion, kind, namespace, name string, body fields) fields {
	metadata := fields{"name": name}
	if namespace != "" {
		metadata["namespace"] = namespace
	}
	body["apiVersion"] = apiVersion
	body["kind"] = kind
	body["metadata"] = metadata
	return body
}

// encode returns documents as one YAML text.
func encode(documents ...fields) string {
	texts := make([]string, 0, len(documents))
	for _, document := range documents {
		text, err := yaml.Marshal(document)
		if err != nil {
			panic(err)
		}
		texts = append(texts, string(text))
	}
	return strings.Join(texts, "---\n")
}

// setIf sets a field that is left out unless a condition holds.
func setIf(condition bool, in fields, key string, value any) {
	if condition {
		in[key] = value
	}
}
