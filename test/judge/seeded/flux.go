package seeded

import (
	"fmt"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/test/flux"
	"github.com/portcullis-operator/portcullis/test/judge"
)

const (
	fluxNamespace = "flux-system"
	fluxRoot      = "clusters/prod"
)

// Flux returns the scenario of a seed for Flux.
func Flux(seed int) judge.Scenario {
	edits := append(commonEdits(),
		addVariable, addVariable, addVariable, editVariable, editVariable, editVariable, addDependency, turnForceOn)
	return compose(seed, startFlux, edits, fluxFiles)
}

// startFlux draws the old revision: two Kustomizations, often with a HelmRelease, a dependency or variables.
func startFlux(f *fleet) {
	store := f.newUnit("store")
	blog := f.newUnit("blog")
	f.fill(store)
	store.force = f.oneIn(6)
	store.nested = f.oneIn(4)
	if f.oneIn(3) {
		f.fill(blog)
	}
	if !f.oneIn(3) {
		u := pick(f, f.units)
		site := newItem(helmRelease, "site")
		site.release = f.newRelease("site")
		site.release.uninstalls = f.oneIn(6)
		u.items = append(u.items, site)
		if site.release.valuesIn == inSpec && f.oneIn(4) {
			site.release.values = fields{"tag": "1"}
			u.patches = []patch{{target: site, op: "add", at: "/spec/values/persistence", value: true}}
		}
	}

	switch f.IntN(8) {
	case 0:
		blog.dependsOn = []string{store.name}
	case 1:
		store.dependsOn = []string{blog.name}
	case 2:
		store.dependsOn = []string{fluxNamespace}
	}

	store.wait = len(store.itemsOf(helmRelease)) == 0 && f.oneIn(6)
	if f.oneIn(2) {
		store.variables = map[string]string{"env": "prod", "level": "info"}
		store.variablesIn = pick(f, []place{inSpec, inFile})
		store.items[0].setting = "${level}"
		store.items[1].suffix = pick(f, []string{"", "-${env}", "-${env:=dev}"})
	}
}

func fluxKustomization(name, path string, spec fields) fields {
	spec["interval"] = "1h"
	spec["path"] = "./" + path
	spec["sourceRef"] = fields{"kind": "GitRepository", "name": fluxNamespace}
	return manifest("kustomize.toolkit.fluxcd.io/v1", "Kustomization", fluxNamespace, name, fields{"spec": spec})
}

// fluxFiles writes a fleet as a repository for Flux.
func fluxFiles(f *fleet) flux.Files {
	files := flux.Files{}
	base := f.writeFluxBase(files)
	if f.published {
		body := fields{"spec": fields{"interval": "1h", "url": chartsURL}}
		repository := manifest("source.toolkit.fluxcd.io/v1", "HelmRepository", fluxNamespace, "charts", body)
		files[base+"/charts.yaml"] = encode(repository)
	}
	if len(f.releases(inGit)) > 0 {
		f.chart.write(files, "charts/web")
	}

	for _, u := range f.units {
		parent := fluxRoot
		if u.nested {
			parent = "tenants"
			files[fluxRoot+"/tenants.yaml"] = encode(fluxKustomization("tenants", parent, fields{"prune": true}))
		}
		spec := u.kustomizationSpec()
		if dependencies, _ := spec["dependsOn"].([]fields); f.layout.infrastructure {
			spec["dependsOn"] = append(dependencies, fields{"name": infrastructure})
		}
		k := fluxKustomization(u.name, u.path, spec)
		setIf(f.layout.secondSource, spec, "sourceRef", fields{"kind": "GitRepository", "name": "apps"})
		files[parent+"/"+u.name+".yaml"] = encode(k)
		if u.variablesIn == inFile {
			variables := manifest("v1", configMap, fluxNamespace, u.name+"-variables", fields{"data": u.variables})
			files[parent+"/"+u.name+"-variables.yaml"] = encode(variables)
		}
		withValues := *u
		for _, i := range u.itemsOf(helmRelease) {
			if i.release.valuesIn == inFile {
				values := newItem(configMap, i.release.valuesName)
				values.key = "values.yaml"
				values.setting = encode(i.release.values)
				withValues.items = append(slices.Clone(withValues.items), values)
			}
		}
		withValues.writeFolder(files, dialect{keepKey: "kustomize.toolkit.fluxcd.io/prune", keepValue: "disabled"})
	}
	if f.layout.listed {
		listFolder(files, fluxRoot)
	}
	return files
}

func gitRepository(name string) fields {
	spec := fields{"interval": "1h", "url": gitURL, "ref": fields{"branch": "main"}}
	return manifest("source.toolkit.fluxcd.io/v1", "GitRepository", fluxNamespace, name, fields{"spec": spec})
}

// writeFluxBase writes the root, the sources in Git and what the units share. It returns the folder of the latter.
func (f *fleet) writeFluxBase(files flux.Files) string {
	sync := encode(gitRepository(fluxNamespace), fluxKustomization(fluxNamespace, fluxRoot, fields{"prune": true}))
	if f.layout.bootstrapped {
		files[fluxRoot+"/flux-system/gotk-sync.yaml"] = sync
		listFolder(files, fluxRoot+"/flux-system")
	} else {
		files[fluxRoot+"/sync.yaml"] = sync
	}
	if f.layout.secondSource {
		files[fluxRoot+"/source.yaml"] = encode(gitRepository("apps"))
	}

	base := fluxRoot
	if f.layout.infrastructure {
		base = infrastructure
		files[fluxRoot+"/infrastructure.yaml"] = encode(fluxKustomization(infrastructure, base, fields{"prune": true}))
	}

	f.layout.writeShared(files, base)
	return base
}

func (u *unit) kustomizationSpec() fields {
	spec := fields{"prune": u.prune}
	setIf(u.force, spec, "force", true)
	setIf(u.wait, spec, "wait", true)
	setIf(u.wait || u.force, spec, "timeout", "30s")
	setIf(u.namespaceIn == inSpec, spec, "targetNamespace", namespace)
	setIf(u.patchesIn == inSpec && len(u.patches) > 0, spec, "patches", u.patchList())
	setIf(u.team != "", spec, "commonMetadata", fields{"labels": fields{"team": u.team}})
	setIf(u.variablesIn == inSpec, spec, "postBuild", fields{"substitute": u.variables})
	variableSources := []fields{{"kind": configMap, "name": u.name + "-variables"}}
	setIf(u.variablesIn == inFile, spec, "postBuild", fields{"substituteFrom": variableSources})
	var dependencies []fields
	for _, name := range u.dependsOn {
		dependencies = append(dependencies, fields{"name": name})
	}

	setIf(len(dependencies) > 0, spec, "dependsOn", dependencies)
	return spec
}

func (r *release) helmReleaseSpec() fields {
	chart := fields{
		"chart":     "./charts/web",
		"sourceRef": fields{"kind": "GitRepository", "name": fluxNamespace, "namespace": fluxNamespace},
	}
	if isPublished(r) {
		chart = fields{
			"chart":     "web",
			"version":   r.version,
			"sourceRef": fields{"kind": "HelmRepository", "name": "charts", "namespace": fluxNamespace},
		}
	}

	setIf(r.byRevision, chart, "reconcileStrategy", "Revision")
	spec := fields{"interval": "1h", "timeout": "1m", "chart": fields{"spec": chart}}
	setIf(r.releaseName != "", spec, "releaseName", r.releaseName)
	setIf(r.uninstalls, spec, "upgrade", fields{"remediation": fields{"retries": 1, "strategy": "uninstall"}})
	setIf(r.valuesIn == inSpec, spec, "values", r.values)
	setIf(r.valuesIn == inFile, spec, "valuesFrom", []fields{{"kind": configMap, "name": r.valuesName}})
	return spec
}

// addVariable replaces a literal with a variable. Now and then the author forgets to define it.
func addVariable(f *fleet) string {
	u, i := f.item(claim, configMap, deployment)
	if i == nil {
		return ""
	}

	name := "level"
	field := &i.setting
	switch {
	case i.kind == deployment:
		name = "tag"
		field = &i.tag
	case i.kind == claim && f.oneIn(2):
		name = "size"
		field = &i.size
	case i.kind == claim:
		name = "volume"
		field = &i.name
	}

	value := *field
	if strings.Contains(value, "$") || slices.ContainsFunc(u.patches, func(p patch) bool { return p.target == i }) {
		return ""
	}

	defaults := map[string]string{"level": "warn", "tag": "9", "size": "2Gi", "volume": "data"}
	*field = pick(f, []string{"${" + name + "}", "${" + name + "}", "${" + name + ":=" + defaults[name] + "}"})
	if u.variables == nil {
		u.variables = map[string]string{"cluster": "prod"}
		u.variablesIn = pick(f, []place{inSpec, inFile})
	}
	if f.oneIn(5) {
		return fmt.Sprintf("use %s in %s without defining it", *field, u.name)
	}

	u.variables[name] = value
	return fmt.Sprintf("use %s in %s, defined in %s", *field, u.name, u.variablesIn)
}

func editVariable(f *fleet) string {
	u := f.unit(func(u *unit) bool { return u.variables["env"] != "" })
	if u == nil {
		return ""
	}

	switch name := pick(f, []string{"env", "level"}); f.IntN(4) {
	case 0:
		delete(u.variables, name)
		return "remove the variable " + name
	case 1:
		u.variablesIn = map[place]place{inSpec: inFile, inFile: inSpec}[u.variablesIn]
		return fmt.Sprintf("move the variables of %s to %s", u.name, u.variablesIn)
	default:
		u.variables[name] = pick(f, []string{"live", "live", "3", "Live_1"})
		return fmt.Sprintf("set the variable %s to %s", name, u.variables[name])
	}
}

func addDependency(f *fleet) string {
	u := f.unit(anyUnit)
	on := f.unit(func(other *unit) bool { return other != u && !slices.Contains(u.dependsOn, other.name) })
	if on == nil {
		return ""
	}
	u.dependsOn = append(u.dependsOn, on.name)
	return fmt.Sprintf("make %s depend on %s", u.name, on.name)
}

func turnForceOn(f *fleet) string {
	u := f.unit(func(u *unit) bool { return !u.force })
	if u == nil {
		return ""
	}
	u.force = true
	return "turn force of " + u.name + " on"
}
