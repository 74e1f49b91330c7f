package seeded

import (
	"fmt"
	"slices"

	"github.com/portcullis-operator/portcullis/test/flux"
	"github.com/portcullis-operator/portcullis/test/judge"
)

const (
	argoNamespace = "argocd"
	syncOptions   = "argocd.argoproj.io/sync-options"
	argoFinalizer = "resources-finalizer.argocd.argoproj.io"
	// rootByHand is the file of a root that no controller applies.
	rootByHand = "root.yaml"
)

// applicationSet generates the Applications of its units, from a list or from the folders below one.
type applicationSet struct {
	name, folder                 string
	fromFolders, prune, preserve bool
	policy                       string
}

// ArgoCD returns the scenario of a seed for Argo CD.
func ArgoCD(seed int) judge.Scenario {
	edits := append(commonEdits(),
		addSyncOption, annotateItem, annotateItem, toggleFinalizer, editSet, editSet, editSet, leaveSet, makeManual)
	return compose(seed, startArgoCD, edits, argoFiles)
}

// startArgoCD draws the old revision: two Applications, which an ApplicationSet sometimes generates.
func startArgoCD(f *fleet) {
	f.argo = true
	store := f.newUnit("store")
	blog := f.newUnit("blog")
	f.fill(store)
	for _, u := range f.units {
		u.finalizer = f.oneIn(2)
	}
	if f.oneIn(2) {
		*blog = unit{name: blog.name, prune: blog.prune, finalizer: blog.finalizer, release: f.newRelease(blog.name)}
	}
	if !f.oneIn(3) {
		store.nested = f.oneIn(4)
		if f.oneIn(4) {
			store.options = []string{"ServerSideApply=true"}
		}
		return
	}

	set := &applicationSet{
		name:        "fleet",
		folder:      "services",
		fromFolders: f.oneIn(2),
		prune:       true,
		preserve:    f.oneIn(5),
	}
	f.sets = append(f.sets, set)
	for _, u := range f.units {
		if u.release == nil {
			u.set = set
			u.folder = "services/" + u.name
			u.path = "services/" + u.name
		}
	}
}

func gitSource(path string) fields {
	return fields{"repoURL": gitURL, "targetRevision": "main", "path": path}
}

func applicationSpec(source fields, destination string, prune bool) fields {
	return fields{
		"project":     "default",
		"source":      source,
		"syncPolicy":  fields{"automated": fields{"prune": prune}},
		"destination": fields{"server": "https://kubernetes.default.svc", "namespace": destination},
	}
}

func application(name string, spec fields) fields {
	return manifest("argoproj.io/v1alpha1", "Application", argoNamespace, name, fields{"spec": spec})
}

// argoFiles writes a fleet as a repository for Argo CD.
func argoFiles(f *fleet) flux.Files {
	files := flux.Files{}
	root := application("root", applicationSpec(gitSource("clusters"), argoNamespace, true))
	base := "clusters"
	setIf(f.layout.finalizer, root["metadata"].(fields), "finalizers", []string{argoFinalizer})
	rootFile := rootByHand
	if f.layout.bootstrapped {
		rootFile = "clusters/root.yaml"
	}
	files[rootFile] = encode(root)

	if f.layout.infrastructure {
		base = infrastructure
		spec := applicationSpec(gitSource(base), namespace, true)
		files["clusters/infrastructure.yaml"] = encode(application(infrastructure, spec))
	}

	f.layout.writeShared(files, base)
	if len(f.releases(inGit)) > 0 {
		f.chart.write(files, "charts/web")
	}

	for _, set := range f.sets {
		files["clusters/"+set.name+".yaml"] = encode(set.manifest(f))
	}

	for _, u := range f.units {
		if u.release == nil {
			u.writeFolder(files, dialect{keepKey: syncOptions, keepValue: "Prune=false,Delete=false"})
		} else if u.release.valuesIn == inFile {
			files["values/"+u.release.valuesName+".yaml"] = encode(u.release.values)
		}
		switch {
		case u.set != nil: // Its ApplicationSet generates it.
		case u.nested:
			spec := applicationSpec(gitSource("tenants"), argoNamespace, true)
			files["clusters/tenants.yaml"] = encode(application("tenants", spec))
			files["tenants/"+u.name+".yaml"] = encode(u.application())
		default:
			files["clusters/"+u.name+".yaml"] = encode(u.application())
		}
	}
	if f.layout.listed {
		listFolder(files, "clusters")
	}
	return files
}

func (u *unit) application() fields {
	source := gitSource(u.path)
	kustomize := fields{}
	setIf(u.kustomize && u.patchesIn == inSpec && len(u.patches) > 0, kustomize, "patches", u.patchList())
	setIf(u.team != "", kustomize, "commonLabels", fields{"team": u.team})
	setIf(len(kustomize) > 0, source, "kustomize", kustomize)
	spec := applicationSpec(source, namespace, u.prune)
	if u.release != nil {
		u.release.setSources(spec)
	}

	policy := spec["syncPolicy"].(fields)
	setIf(len(u.options) > 0, policy, "syncOptions", u.options)
	if u.manual {
		delete(policy, "automated")
	}

	app := application(u.name, spec)
	setIf(u.finalizer, app["metadata"].(fields), "finalizers", []string{argoFinalizer})
	return app
}

// setSources points an Application's spec at the release's chart and values.
func (r *release) setSources(spec fields) {
	source := gitSource("charts/web")
	helm := fields{}
	file := "values/" + r.valuesName + ".yaml"
	if isPublished(r) {
		source = fields{"repoURL": chartsURL, "chart": "web", "targetRevision": r.version}
	}

	source["helm"] = helm
	spec["source"] = source
	setIf(r.releaseName != "", helm, "releaseName", r.releaseName)
	switch {
	case r.valuesIn == inSpec:
		helm["valuesObject"] = r.values
	case inGit(r):
		helm["valueFiles"] = []string{"../../" + file}
	default:
		helm["valueFiles"] = []string{"$values/" + file}
		spec["sources"] = []fields{source, {"repoURL": gitURL, "targetRevision": "main", "ref": "values"}}
		delete(spec, "source")
	}
}

func (s *applicationSet) manifest(f *fleet) fields {
	elements := []fields{}
	for _, u := range f.units {
		if u.set == s {
			elements = append(elements, fields{"name": u.name, "folder": u.path})
		}
	}

	generator := fields{"list": fields{"elements": elements}}
	name := "{{ .name }}"
	path := "{{ .folder }}"
	if s.fromFolders {
		directories := []fields{{"path": s.folder + "/*"}}
		generator = fields{"git": fields{"repoURL": gitURL, "revision": "main", "directories": directories}}
		name = "{{ .path.basename }}"
		path = "{{ .path.path }}"
	}

	spec := fields{
		"goTemplate": true,
		"generators": []fields{generator},
		"template": fields{
			"metadata": fields{"name": name},
			"spec":     applicationSpec(gitSource(path), namespace, s.prune),
		},
	}
	policy := fields{}
	setIf(s.preserve, policy, "preserveResourcesOnDeletion", true)
	setIf(s.policy != "", policy, "applicationsSync", s.policy)
	setIf(len(policy) > 0, spec, "syncPolicy", policy)
	return manifest("argoproj.io/v1alpha1", "ApplicationSet", argoNamespace, s.name, fields{"spec": spec})
}

// standsAlone says that no ApplicationSet generates the unit.
func standsAlone(u *unit) bool { return u.set == nil }

func addSyncOption(f *fleet) string {
	options := []string{
		"ServerSideApply=true",
		"Replace=true",
		"PruneLast=true",
		"Prune=false",
		"ApplyOutOfSyncOnly=true",
	}
	u := f.unit(standsAlone)
	option := pick(f, options)
	if u == nil || slices.Contains(u.options, option) {
		return ""
	}
	u.options = append(u.options, option)
	return fmt.Sprintf("give %s the option %s", u.name, option)
}

func annotateItem(f *fleet) string {
	_, i := f.item(claim, deployment, job, statefulSet)
	if i == nil {
		return ""
	}

	annotation := pick(f, [][2]string{
		{syncOptions, "Force=true,Replace=true"},
		{syncOptions, "Replace=true"},
		{"argocd.argoproj.io/sync-wave", "1"},
		{"argocd.argoproj.io/sync-wave", "-1"},
	})
	i.annotations[annotation[0]] = annotation[1]
	return fmt.Sprintf("annotate %s with %s", i, annotation)
}

func toggleFinalizer(f *fleet) string {
	u := f.unit(standsAlone)
	if u == nil {
		return ""
	}
	u.finalizer = !u.finalizer
	return fmt.Sprintf("set the finalizer of %s to %t", u.name, u.finalizer)
}

func makeManual(f *fleet) string {
	u := f.unit(func(u *unit) bool { return standsAlone(u) && !u.manual })
	if u == nil {
		return ""
	}
	u.manual = true
	return "turn the automated sync of " + u.name + " off"
}

func editSet(f *fleet) string {
	s := pick(f, f.sets)
	if s == nil {
		return ""
	}

	switch f.IntN(5) {
	case 0:
		s.name += "-v2"
		return "rename the ApplicationSet"
	case 1:
		s.preserve = !s.preserve
		return fmt.Sprintf("set preserveResourcesOnDeletion to %t", s.preserve)
	case 2:
		s.policy = "create-update"
		return "set applicationsSync to create-update"
	case 3:
		s.fromFolders = !s.fromFolders
		return "change the generator between list and git"
	}

	s.folder = "workloads"
	for _, u := range f.units {
		if u.set == s {
			u.folder = s.folder + "/" + u.name
			u.path = s.folder + "/" + u.name
		}
	}
	return "move the folders of the ApplicationSet"
}

func leaveSet(f *fleet) string {
	u := f.unit(func(u *unit) bool { return u.set != nil })
	if u == nil {
		return ""
	}
	u.set = nil
	u.folder = "apps/" + u.name
	u.path = "apps/" + u.name
	return "replace the generated " + u.name + " with an Application"
}
