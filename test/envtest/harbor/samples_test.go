package harbor_test

import (
	"maps"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/lifecycle"
	"github.com/portcullis-operator/portcullis/internal/testing/fakeharbor"
)

// need is a resource that another one refers to.
type need struct {
	kind   string
	object lifecycle.Managed
}

// sample is a resource of one kind, and what can happen to it.
type sample struct {
	// needs come first, each reconciled once.
	needs []need
	// object is the resource.
	object lifecycle.Managed
	// change edits its spec so that Harbor has to be changed; changed reports whether Harbor has the change.
	change  func(lifecycle.Managed)
	changed func(fakeharbor.Object) bool
	// sort is what the simulated Harbor calls such objects, and drift changes one there.
	sort  string
	drift func(fakeharbor.Object)
	// keeps says that Harbor makes the object, and keeps it.
	keeps bool
}

// project is the one that others refer to.
func (s *stage) project() need {
	return need{"Project", &v1alpha1.Project{ObjectMeta: s.at("alpha"), Spec: v1alpha1.ProjectSpec{OwnedSpec: owned()}}}
}

// samples has one entry for each kind of the table.
func (s *stage) samples() map[string]sample {
	all := s.basics()
	maps.Copy(all, s.ofProjects())
	maps.Copy(all, s.ofAllHarbor())
	return all
}

// basics are what others refer to.
func (s *stage) basics() map[string]sample {
	return map[string]sample{
		"Project": {
			object: &v1alpha1.Project{ObjectMeta: s.at("beta"), Spec: v1alpha1.ProjectSpec{OwnedSpec: owned(), Metadata: &v1alpha1.ProjectMetadata{AutoScan: "true"}}},
			change: func(o lifecycle.Managed) { o.(*v1alpha1.Project).Spec.Public = true }, sort: "projects",
			changed: func(o fakeharbor.Object) bool { return o["metadata"].(fakeharbor.Object)["public"] == "true" },
			drift:   func(o fakeharbor.Object) { o["metadata"].(fakeharbor.Object)["auto_scan"] = "false" },
		},
		"Label": {
			needs:  []need{s.project()},
			object: &v1alpha1.Label{ObjectMeta: s.at("stable"), Spec: v1alpha1.LabelSpec{OwnedSpec: owned(), Scope: "p", ProjectRef: &v1alpha1.ResourceReference{Name: "alpha"}, Color: "#0065ab"}},
			change: func(o lifecycle.Managed) { o.(*v1alpha1.Label).Spec.Description = "kept" }, sort: "labels",
			changed: func(o fakeharbor.Object) bool { return o["description"] == "kept" },
			drift:   func(o fakeharbor.Object) { o["color"] = "#000000" },
		},
	}
}
