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

// RepeatedObjects reports an object that appears twice in one source of an Application, or that belongs to two
// Applications or ApplicationSets. Objects that two charts both render are left to package checks.
func RepeatedObjects(_ context.Context, cluster *lint.Cluster) error {
	for name, server := range cluster.APIServers {
		// A name with an unresolved variable may stand for several servers.
		if !values.Unknown(name) {
			reportDuplicates(server)
		}
	}

	return nil
}

// duplicateFinder collects the objects of one API server, and reports those that it has seen before.
type duplicateFinder struct {
	firstByKey map[objectKey]lint.Object
	// reportedPairs limits the findings to one for each pair of owners, however many objects they share.
	reportedPairs map[ownerPair]bool
}

// objectKey is equal for manifests that become the same object in a cluster.
type objectKey struct {
	// scope separates files that are not applied together. See lint.Entry.ConflictScope.
	scope string
	id    object.ID
}

// ownerPair names the two Applications or ApplicationSets that have the same object.
type ownerPair struct{ first, second object.Ref }

func reportDuplicates(server *lint.APIServer) {
	finder := duplicateFinder{firstByKey: map[objectKey]lint.Object{}, reportedPairs: map[ownerPair]bool{}}

	for _, obj := range server.Objects {
		if obj.Rendered {
			continue
		}
		if key, isTracked := trackedKey(obj); isTracked {
			finder.add(key, obj)
		}
		if deploy.KindOf(obj.Unstructured) == argocd.KindApplicationSet {
			finder.addGeneratedApplications(obj)
		}
	}

	// The output of charts is compared once all plain manifests are known.
	for _, obj := range server.Objects {
		if obj.Rendered {
			finder.checkRendered(obj)
		}
	}
}

// trackedKey returns the key of an object, if an Application certainly tracks the object as its own.
func trackedKey(obj lint.Object) (objectKey, bool) {
	if deploy.KindOf(obj.Owner) != argocd.KindApplication || !argocd.IsTracked(obj.Unstructured) {
		return objectKey{}, false
	}
	if applier := obj.Entry.Document.AppliedBy(); applier != nil && applier.Assumed {
		return objectKey{}, false // Only Argo CD knows whether this Application is generated.
	}

	id := object.IDIn(obj.Unstructured, argocd.DestinationOf(obj.Owner).Namespace)
	return objectKey{scope: obj.Entry.ConflictScope(), id: id}, true
}

// addGeneratedApplications adds the Applications that an ApplicationSet certainly generates.
func (f duplicateFinder) addGeneratedApplications(set lint.Object) {
	expanded := set.Entry.ExpandApplicationSet()
	for i, content := range expanded.Applications {
		if expanded.Assumed[i] {
			continue
		}

		application := &unstructured.Unstructured{Object: content}
		key := objectKey{
			scope: set.Entry.ConflictScope(),
			id:    object.IDIn(application, argocd.DestinationOf(set.Owner).Namespace),
		}
		f.add(key, lint.Object{Unstructured: application, Entry: set.Entry, Owner: set.Unstructured})
	}
}

// add records an object, or reports it if an earlier object has the same key.
func (f duplicateFinder) add(key objectKey, obj lint.Object) {
	first, seen := f.firstByKey[key]
	if !seen {
		f.firstByKey[key] = obj
		return
	}
	if values.Unknown(key.id.Name + key.id.Namespace) {
		return
	}

	owners := ownerPair{first: object.RefOf(first.Owner), second: object.RefOf(obj.Owner)}
	if owners.first == owners.second {
		// A later source of an Application is meant to override an earlier source. Other checks report an owner that
		// is declared twice, and an ApplicationSet that generates a name twice.
		if first.Entry.Document.SharesSource(obj.Entry.Document) {
			obj.Entry.State = lint.Checked
			obj.Entry.Add(duplicateInSourceFault(key.id, first))
		}
		return
	}

	if !f.reportedPairs[owners] {
		f.reportedPairs[owners] = true
		obj.Entry.State = lint.Checked
		obj.Entry.Add(ownerConflictFault(key.id, obj.Unstructured, first.Owner, obj.Owner))
	}
}

// checkRendered reports an object of a chart that another Application applies as a plain manifest.
func (f duplicateFinder) checkRendered(obj lint.Object) {
	key, isTracked := trackedKey(obj)
	manifest, found := f.firstByKey[key]
	if !isTracked || !found {
		return
	}
	if deploy.KindOf(manifest.Owner) != argocd.KindApplication || manifest.Owner.GetName() == obj.Owner.GetName() {
		return
	}

	owners := ownerPair{first: object.RefOf(manifest.Owner), second: object.RefOf(obj.Owner)}
	if f.reportedPairs[owners] {
		return
	}

	f.reportedPairs[owners] = true
	obj.Report(objectcheck.Problem{
		Severity: finding.Warning,
		Code:     finding.OwnerConflict,
		Rule:     owners.first.String() + " applies too",
		Note:     "they overwrite each other, and removing either can delete it",
		Fixes:    []finding.Fix{lint.SingleOwnerFix(obj.Unstructured, manifest.Owner, obj.Owner)},
	})
}

func duplicateInSourceFault(id object.ID, first lint.Object) finding.Fault {
	message := fmt.Sprintf("%s is in %s too, and %s applies only the last one",
		id, first.Entry.Document.File, object.RefOf(first.Owner))

	fault := chartcheck.Fault(finding.Warning, finding.DuplicateObject, "metadata.name", message)
	return fault.Advise("rename or remove one of the two")
}

// ownerConflictFault describes an object with two owners. It is an error if one of them certainly fails.
func ownerConflictFault(id object.ID, shared, firstOwner, secondOwner *unstructured.Unstructured) finding.Fault {
	first := object.RefOf(firstOwner)
	second := object.RefOf(secondOwner)

	// The identity of the fault is derived from this general message, even if a case below replaces the text.
	message := fmt.Sprintf("%s belongs to both %s and %s; they overwrite each other, and removing either can delete it",
		id, first, second)
	fault := chartcheck.Fault(finding.Warning, finding.OwnerConflict, "metadata.name", message)

	// If the shared object is one of its own owners, name the other owner first.
	if first.String() == id.String() {
		first, second = second, first
	}
	appliesItself := second.String() == id.String()
	isGenerated := deploy.KindOf(secondOwner) == argocd.KindApplicationSet

	switch {
	case isGenerated && deploy.KindOf(firstOwner) == argocd.KindApplicationSet:
		fault.Severity = finding.Error
		fault.Message = fmt.Sprintf("%s is generated by %s too, so the second ApplicationSet fails", id, first)
	case failsOnSharedResource(firstOwner) && failsOnSharedResource(secondOwner):
		fault.Severity = finding.Error
		fault.Message = fmt.Sprintf("%s belongs to both %s and %s, so the second to apply it fails", id, first, second)
	case appliesItself:
		// The message omits the Application's name, so that the report can merge all such children of one parent.
		const format = "the Application applies its own manifest, and so does %s; they overwrite each other"
		fault.Message = fmt.Sprintf(format, first)
		return fault.WithFix(finding.Fix{Steps: []finding.Step{
			{Do: "annotate it with the sync option Prune=false in a commit of its own"},
			{Do: "exclude it from its own source"},
		}})
	}

	if isGenerated {
		fault.Field = "spec.template.metadata.name"
	}

	// No annotation keeps an ApplicationSet from deleting an Application that it no longer generates.
	if isGenerated || deploy.KindOf(firstOwner) == argocd.KindApplicationSet {
		return fault.Advise("keep it in one of the two")
	}
	return fault.WithFix(lint.SingleOwnerFix(shared, firstOwner, secondOwner))
}

func failsOnSharedResource(application *unstructured.Unstructured) bool {
	return argocd.SyncOptions(application).Has("FailOnSharedResource=true")
}
