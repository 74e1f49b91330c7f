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

// policyChecker returns the checker that validates ReleasePolicy resources, as their webhook does.
func policyChecker() lint.Checker {
	kind := v1alpha1.GroupVersion.WithKind(v1alpha1.KindReleasePolicy)
	return lint.NewAdmissionChecker([]schema.GroupVersionKind{kind}, policy.NewReviewer, crd.Policies, kind.Kind)
}

// addPolicies makes a run enforce the ReleasePolicies of --policies. The policies themselves are validated too, even
// if they are outside the checked paths.
func (w *Workspace) addPolicies(snapshot *repo.Snapshot, options *lint.Options) error {
	if len(w.Policies) == 0 {
		return nil
	}

	documents, err := w.policiesIn(w.Policies)
	if err != nil {
		return err
	}
	compiled, err := compilePolicies(documents)
	if err != nil {
		return err
	}

	for _, document := range documents {
		inSameFile := func(loaded *repo.Document) bool { return loaded.File == document.File }
		if !slices.ContainsFunc(snapshot.Documents, inSameFile) {
			options.Documents = append(options.Documents, document)
		}
	}
	options.Documents = append(options.Documents, snapshot.Documents...)

	options.Policies = func(cluster, namespace string) policy.Set {
		set := policy.Set{Policies: compiled}
		if manifest := snapshot.Cluster(cluster).Resource("", kindNamespace, "", namespace); manifest != nil {
			set.Namespace = policy.NamespaceObject(&unstructured.Unstructured{Object: manifest})
		}
		return set
	}
	return nil
}

// policiesIn returns the policies in the paths, and the documents that cannot be parsed. It skips other resources,
// such as the examples of a policy's tests.
func (w *Workspace) policiesIn(paths []string) ([]*repo.Document, error) {
	documents, err := w.Read(paths)
	if err != nil {
		return nil, err
	}

	isOtherResource := func(document *repo.Document) bool {
		return document.Problem == nil && repo.GroupOf(document.GetAPIVersion()) != repo.GroupPolicy
	}
	policies := slices.DeleteFunc(documents, isOtherResource)
	if len(policies) == 0 {
		return nil, fmt.Errorf("no %s found in %s", v1alpha1.KindReleasePolicy, strings.Join(paths, ", "))
	}
	return policies, nil
}

// compilePolicies compiles the policies in the documents. It skips a malformed policy, which policyChecker reports.
func compilePolicies(documents []*repo.Document) ([]*policy.Policy, error) {
	var policies []v1alpha1.ReleasePolicy
	for _, document := range documents {
		if document.Object == nil {
			continue
		}

		var decoded v1alpha1.ReleasePolicy
		err := runtime.DefaultUnstructuredConverter.FromUnstructured(document.Object, &decoded)
		if err == nil && len(decoded.Spec.ValidationActions) > 0 {
			policies = append(policies, decoded)
		}
	}
	return policy.NewCache().Compile(policies)
}
