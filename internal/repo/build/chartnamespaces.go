package build

import (
	"cmp"
	"slices"
)

// byNamespace returns the folders of a build, the root first, with a copy of a folder for each
// further namespace that its charts inherit: Kustomize runs Helm again on every way to a folder.
// The result has the namespace of each folder's charts too.
func (p *planner) byNamespace(folders []*folder) ([]*folder, map[string]string) {
	if !hasCharts(folders) {
		return folders, nil
	}

	chosen, _ := p.kustomize57(folders[0].dir)
	if chosen { // Before 5.8, Helm gets only the namespace of the chart's own entry.
		return folders, nil
	}

	u := unfolding{
		written:  map[string]*folder{},
		inherits: map[string]bool{},
		entered:  map[string]bool{},
		copies:   map[[2]string]string{},
	}
	for _, f := range folders {
		u.written[f.dir] = f
	}

	u.folders = slices.Clone(folders)
	u.namespaces = map[string]string{}
	u.enter(folders[0], "")
	return u.folders, u.namespaces
}

// unfolding is the state of byNamespace.
type unfolding struct {
	// written are the folders of the build by their dir, and inherits holds the results of passesOn.
	written  map[string]*folder
	inherits map[string]bool
	// entered are the folders on the way to the current one.
	entered map[string]bool
	// copies has the dir that stands for a folder and a namespace.
	copies map[[2]string]string

	folders    []*folder
	namespaces map[string]string
}

// passesOn reports whether the namespace of an overlay reaches a chart in or below a folder.
func (u *unfolding) passesOn(f *folder) bool {
	if known, visited := u.inherits[f.dir]; visited || f.kustomization.Namespace != "" {
		return known
	}
	u.inherits[f.dir] = false // It ends a cycle, which Kustomize reports itself.
	u.inherits[f.dir] = slices.ContainsFunc(f.charts, func(c chartEntry) bool { return c.inheritsNamespace }) ||
		slices.ContainsFunc(f.bases, func(dir string) bool { return u.passesOn(u.written[dir]) })
	return u.inherits[f.dir]
}

// enter returns the dir that stands for a folder below an overlay with some namespace.
func (u *unfolding) enter(f *folder, inherited string) string {
	namespace := cmp.Or(f.kustomization.Namespace, inherited)
	_, visited := u.namespaces[f.dir]
	if dir, known := u.copies[[2]string{f.dir, namespace}]; known {
		return dir
	}
	if u.entered[f.dir] || (visited && !u.passesOn(f)) {
		return f.dir
	}

	own := f.clone()
	if visited {
		own.dir, own.copyOf = f.dir+"@"+namespace, f.dir
		u.folders = append(u.folders, own)
	} else {
		u.folders[slices.Index(u.folders, f)] = own
	}

	u.copies[[2]string{f.dir, namespace}], u.namespaces[own.dir] = own.dir, namespace
	u.entered[f.dir] = true
	k := &own.kustomization
	k.Resources = slices.Clone(k.Resources)
	for _, base := range f.bases {
		from := relative(f.dir, base)
		to := relative(own.dir, u.enter(u.written[base], namespace))
		for _, entries := range [][]string{k.Resources, k.Components} {
			if i := slices.Index(entries, from); i >= 0 {
				entries[i] = to
			}
		}
	}

	u.entered[f.dir] = false
	return own.dir
}
