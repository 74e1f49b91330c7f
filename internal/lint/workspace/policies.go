package workspace

import (
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/portcullis-operator/portcullis/api/policy/v1alpha1"
	"github.com/portcullis-operator/portcullis/config/crd"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/policy"
	"github.com/portcullis-operator/portcullis/internal/repo"
)

// kindNamespace is the kind whose labels policies select by.
const kindNamespace = "Namespace"

// policyChecker returns the checker of ReleasePolicies themselves.
func policyChecker() lint.Checker {
	kind := v1alpha1.GroupVersion.WithKind(v1alpha1.KindReleasePolicy)
	return lint.NewAdmissionChecker([]schema.GroupVersionKind{kind}, policy.NewReviewer, crd.Policies, kind.Kind)
}

// addPolicies makes a run enforce the policies of --policies, and check those that are not among its files.
func (w *Workspace) addPolicies(snapshot *repo.Snapshot, options *lint.Options) error {
	if len(w.Policies) == 0 {
		return nil
	}

	found, err := w.policiesIn(w.Policies)
	if err != nil {
		return err
	}

	for _, d := range found {
		if !slices.ContainsFunc(snapshot.Documents, func(other *repo.Document) bool { return other.File == d.File }) {
			options.Documents = append(options.Documents, d)
		}
	}

	options.Documents = append(options.Documents, snapshot.Documents...)
	compiled, err := compilePolicies(found)
	options.Policies = func(cluster, namespace string) policy.Set {
		set := policy.Set{Policies: compiled}
		if found := snapshot.Cluster(cluster).Resource("", kindNamespace, "", namespace); found != nil {
			set.Namespace = policy.NamespaceObject(&unstructured.Unstructured{Object: found})
		}
		return set
	}
	return err
}

// policiesIn returns the policies of some paths. Other resources there are ignored, such as the
// examples of their tests.
func (w *Workspace) policiesIn(paths []string) ([]*repo.Document, error) {
	out, err := w.Read(paths)
	if err != nil {
		return nil, err
	}
	out = slices.DeleteFunc(out, func(d *repo.Document) bool {
		return d.Problem == nil && repo.GroupOf(d.GetAPIVersion()) != repo.GroupPolicy
	})
	if len(out) == 0 {
		return nil, fmt.Errorf("no %s found in %s", v1alpha1.KindReleasePolicy, strings.Join(paths, ", "))
	}
	return out, nil
}

// compilePolicies compiles policies. One that cannot be read is left out: its own check says so.
func compilePolicies(found []*repo.Document) ([]*policy.Policy, error) {
	var stored []v1alpha1.ReleasePolicy
	for _, d := range found {
		var p v1alpha1.ReleasePolicy
		if d.Object != nil && runtime.DefaultUnstructuredConverter.FromUnstructured(d.Object, &p) == nil &&
			len(p.Spec.ValidationActions) > 0 {
			stored = append(stored, p)
		}
	}
	return policy.NewCache().Compile(stored)
}
