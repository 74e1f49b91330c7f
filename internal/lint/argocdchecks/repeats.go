package argocdchecks

import (
	"context"
	"fmt"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/objectcheck"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// RepeatedObjects reports an object that one source has twice, and, once per pair, one that two
// Applications or ApplicationSets have. Another check has the objects that two charts render.
func RepeatedObjects(_ context.Context, c *lint.Cluster) error {
	for name, server := range c.APIServers {
		if values.Unknown(name) {
			continue
		}

		r := repeats{map[scopedID]lint.Object{}, map[[2]object.Ref]bool{}}
		var rendered []lint.Object
		for _, o := range server.Objects {
			switch {
			case o.Rendered:
				rendered = append(rendered, o)
			case deploy.KindOf(o.Unstructured) == argocd.KindApplicationSet:
				r.addManifest(o)
				r.addGenerated(o)
			default:
				r.addManifest(o)
			}
		}

		for _, o := range rendered {
			r.compareRendered(o)
		}
	}

	return nil
}

// repeats are those of one API server.
type repeats struct {
	first    map[scopedID]lint.Object
	reported map[[2]object.Ref]bool
}

// scopedID is an identity among the files that are applied together.
type scopedID struct {
	scope string
	id    object.ID
}

// trackedID returns the identity of an object that an Application certainly has.
func trackedID(o lint.Object) (scopedID, bool) {
	by := o.Entry.Document.AppliedBy()
	if deploy.KindOf(o.Owner) != argocd.KindApplication || !argocd.IsTracked(o.Unstructured) || (by != nil && by.Assumed) {
		return scopedID{}, false
	}
	return scopedID{o.Entry.ConflictScope(), object.IDIn(o.Unstructured, argocd.DestinationOf(o.Owner).Namespace)}, true
}

func (r repeats) addManifest(o lint.Object) {
	if id, tracked := trackedID(o); tracked {
		r.add(id, o)
	}
}

func (r repeats) addGenerated(set lint.Object) {
	expanded := set.Entry.ExpandApplicationSet()
	for i, content := range expanded.Applications {
		if application := (&unstructured.Unstructured{Object: content}); !expanded.Assumed[i] {
			id := object.IDIn(application, argocd.DestinationOf(set.Owner).Namespace)
			r.add(scopedID{set.Entry.ConflictScope(), id}, lint.Object{
				Unstructured: application,
				Entry:        set.Entry,
				Owner:        set.Unstructured,
			})
		}
	}
}

func (r repeats) add(id scopedID, second lint.Object) {
	first, seen := r.first[id]
	if !seen {
		r.first[id] = second
	}
	if !seen || values.Unknown(id.id.Name+id.id.Namespace) {
		return
	}

	pair := [2]object.Ref{object.RefOf(first.Owner), object.RefOf(second.Owner)}
	// A later source is meant to replace an object. One name twice in a set, and one owner twice, have findings of their own.
	if r.reported[pair] || (pair[0] == pair[1] && !first.Entry.Document.SharesSource(second.Entry.Document)) {
		return
	}

	r.reported[pair] = pair[0] != pair[1]
	second.Entry.State = lint.Checked
	second.Entry.Add(repeatFault(id.id, first, second.Owner))
}

func (r repeats) compareRendered(o lint.Object) {
	id, tracked := trackedID(o)
	manifest, found := r.first[id]
	if !tracked || !found || deploy.KindOf(manifest.Owner) != argocd.KindApplication ||
		manifest.Owner.GetName() == o.Owner.GetName() {
		return
	}

	pair := [2]object.Ref{object.RefOf(manifest.Owner), object.RefOf(o.Owner)}
	if !r.reported[pair] {
		r.reported[pair] = true
		o.Report(objectcheck.Problem{
			Severity: finding.Warning,
			Code:     finding.OwnerConflict,
			Rule:     pair[0].String() + " applies too",
			Note:     "they overwrite each other, and removing either can delete it",
			Fixes:    []finding.Fix{lint.SingleOwnerFix(o.Unstructured, manifest.Owner, o.Owner)},
		})
	}
}

func repeatFault(name object.ID, earlier lint.Object, second *unstructured.Unstructured) finding.Fault {
	first := earlier.Owner
	one := object.RefOf(first)
	other := object.RefOf(second)
	if one == other {
		return chartcheck.Fault(
			finding.Warning,
			finding.DuplicateObject,
			"metadata.name",
			fmt.Sprintf(
				"%s is in %s too, and %s applies only the last one",
				name,
				earlier.Entry.Document.File,
				one,
			),
		).Advise("rename or remove one of the two")
	}

	f := chartcheck.Fault(
		finding.Warning,
		finding.OwnerConflict,
		"metadata.name",
		fmt.Sprintf(
			"%s belongs to both %s and %s; they overwrite each other, and removing either can delete it",
			name,
			one,
			other,
		),
	)
	generated := deploy.KindOf(second) == argocd.KindApplicationSet
	if one.String() == name.String() {
		one, other = other, one
	}

	switch {
	case generated && deploy.KindOf(first) == argocd.KindApplicationSet:
		f.Severity, f.Message = finding.Error, fmt.Sprintf(
			"%s is generated by %s too, so the second ApplicationSet fails",
			name,
			one,
		)
	case failsOnShared(first) && failsOnShared(second):
		f.Severity, f.Message = finding.Error, fmt.Sprintf(
			"%s belongs to both %s and %s, so the second to apply it fails",
			name,
			one,
			other,
		)
	case other.String() == name.String(): // Without its name, all such Applications of one parent are one line.
		f.Message = fmt.Sprintf(
			"the Application applies its own manifest, and so does %s; they overwrite each other",
			one,
		)
		return f.WithFix(finding.Fix{Steps: []finding.Step{
			{Do: "annotate it with the sync option Prune=false in a commit of its own"},
			{Do: "exclude it from its own source"},
		}})
	}

	if generated {
		f.Field = "spec.template.metadata.name"
	}

	return f.Advise("keep it in one of the two")
}

func failsOnShared(application *unstructured.Unstructured) bool {
	return argocd.SyncOptions(application).Has("FailOnSharedResource=true")
}
