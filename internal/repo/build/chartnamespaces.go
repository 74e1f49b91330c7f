package build

import (
	"cmp"
	"slices"
)

// byNamespace works out in which namespaces the helmCharts of a build are rendered.
//
// Kustomize runs Helm once for each overlay that includes a base. If two overlays with the namespaces "a" and "b"
// include the base "web", its charts are rendered twice, so this function adds a copy of the base named "web@b".
// It returns the folders, the root first, and the namespace for the charts of each folder.
func (p *planner) byNamespace(folders []*folder) ([]*folder, map[string]string) {
	if !hasCharts(folders) {
		return folders, nil
	}

	// Before Kustomize 5.8, Helm only gets the namespace of the chart's own entry.
	if isKustomize57, _ := p.kustomize57(folders[0].dir); isKustomize57 {
		return folders, nil
	}

	walk := namespaceWalk{
		originals:  map[string]*folder{},
		inherits:   map[string]bool{},
		inProgress: map[string]bool{},
		instances:  map[namespacedDir]string{},
		folders:    slices.Clone(folders),
		namespaces: map[string]string{},
	}
	for _, f := range folders {
		walk.originals[f.dir] = f
	}

	walk.visit(folders[0], "")
	return walk.folders, walk.namespaces
}

// namespaceWalk passes namespaces from overlays down to their bases.
// It creates an instance of a folder for each namespace that reaches the folder's charts.
type namespaceWalk struct {
	// originals are the unchanged folders of the build, by path.
	originals map[string]*folder
	// inherits caches the results of inheritsNamespace.
	inherits map[string]bool
	// inProgress holds the folders between the root and the current folder, to detect cycles.
	inProgress map[string]bool
	// instances holds the path of the instance for each folder and namespace.
	instances map[namespacedDir]string

	// folders are the resulting instances.
	folders []*folder
	// namespaces holds the namespace of each instance, by path.
	namespaces map[string]string
}

// namespacedDir is the path of a folder with the namespace that its charts get.
type namespacedDir struct {
	dir       string
	namespace string
}

// visit returns the path of the folder's instance for an inherited namespace, and creates the instance if needed.
func (w *namespaceWalk) visit(original *folder, inherited string) string {
	namespace := cmp.Or(original.kustomization.Namespace, inherited)
	key := namespacedDir{dir: original.dir, namespace: namespace}
	if dir, found := w.instances[key]; found {
		return dir
	}
	if w.inProgress[original.dir] {
		return original.dir
	}

	_, hasInstance := w.namespaces[original.dir]
	if hasInstance && !w.inheritsNamespace(original) {
		return original.dir
	}

	// The first instance takes the place of the original, and later ones get a path of their own.
	instance := original.clone()
	if hasInstance {
		instance.dir = original.dir + "@" + namespace
		instance.copyOf = original.dir
		w.folders = append(w.folders, instance)
	} else {
		w.folders[slices.Index(w.folders, original)] = instance
	}
	w.instances[key] = instance.dir
	w.namespaces[instance.dir] = namespace

	w.inProgress[original.dir] = true
	w.linkBases(original, instance, namespace)
	w.inProgress[original.dir] = false

	return instance.dir
}

// linkBases points an instance to the instances of its bases and components for the given namespace.
func (w *namespaceWalk) linkBases(original, instance *folder, namespace string) {
	kustomization := &instance.kustomization
	kustomization.Resources = slices.Clone(kustomization.Resources)

	for _, baseDir := range original.bases {
		baseInstance := w.visit(w.originals[baseDir], namespace)

		oldEntry := relative(original.dir, baseDir)
		newEntry := relative(instance.dir, baseInstance)
		replaceFirst(kustomization.Resources, oldEntry, newEntry)
		replaceFirst(kustomization.Components, oldEntry, newEntry)
	}
}

// inheritsNamespace reports whether the namespace of an overlay reaches a chart of the folder or of its bases.
func (w *namespaceWalk) inheritsNamespace(f *folder) bool {
	if f.kustomization.Namespace != "" {
		return false
	}
	if inherits, found := w.inherits[f.dir]; found {
		return inherits
	}

	// The provisional answer ends a cycle of bases, which Kustomize reports itself.
	w.inherits[f.dir] = false

	chartInherits := func(chart chartEntry) bool { return chart.inheritsNamespace }
	baseInherits := func(dir string) bool { return w.inheritsNamespace(w.originals[dir]) }
	w.inherits[f.dir] = slices.ContainsFunc(f.charts, chartInherits) || slices.ContainsFunc(f.bases, baseInherits)
	return w.inherits[f.dir]
}

func replaceFirst(entries []string, oldEntry, newEntry string) {
	if i := slices.Index(entries, oldEntry); i >= 0 {
		entries[i] = newEntry
	}
}
