package harbor_test

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/lifecycle"
	"github.com/portcullis-operator/portcullis/internal/harbor/plan"
)

// This file plans a commit. commits_test.go compares the result, such as "Label/stable": "update description", with
// what the operator does when the commit is synced.

// plan returns the planned action for each KIND/NAME of the current commit, given an export of the cluster.
func (r *repository) plan(ctx context.Context) map[string]string {
	GinkgoHelper()

	return r.planWith(ctx, plan.Options{Existing: r.export(ctx), Prune: true})
}

// planWithoutCluster is like plan, but knows only Git and Harbor.
func (r *repository) planWithoutCluster(ctx context.Context) map[string]string {
	GinkgoHelper()

	return r.planWith(ctx, plan.Options{})
}

// planWith plans the current commit, expects that to write nothing, and remembers the retention forecast.
func (r *repository) planWith(ctx context.Context, options plan.Options) map[string]string {
	GinkgoHelper()

	options.Harbor = r.asAdmin()
	options.URL = r.harbor.URL
	options.Now = time.Now
	for _, file := range r.manifests {
		if file.content != nil {
			options.Resources = append(options.Resources, file.content)
		}
	}

	actions := map[string]string{}
	r.expectNoWrites(func() {
		made, err := plan.Make(ctx, options)
		Expect(err).NotTo(HaveOccurred())
		r.plansTagRuleChange = slices.ContainsFunc(made.Entries, changesTagRule)
		for _, entry := range made.Entries {
			if entry.Forecast != nil {
				r.plannedDeletions = entry.Forecast.WouldDelete
			}
			detail := cmp.Or(entry.Reason, strings.Join(entry.Fields, ", "))
			actions[entry.Kind+"/"+entry.Name] = actionText(entry.Kind, entry.Action, detail)
		}
	})
	return actions
}

// actionText puts an action and its reason or changed fields into the form in which plans and syncs are compared.
func actionText(kind string, action lifecycle.Action, detail string) string {
	if kind == "Quota" && action == lifecycle.Update {
		detail = "" // The plan cannot read the quota of a project that does not exist yet.
	}
	return strings.TrimSpace(string(action) + " " + detail)
}

// export is what kubectl get harbor,secrets prints.
func (s *stage) export(ctx context.Context) []*unstructured.Unstructured {
	GinkgoHelper()

	var objects []*unstructured.Unstructured
	for _, gvk := range append(v1alpha1.Kinds(), corev1.SchemeGroupVersion.WithKind("Secret")) {
		list := &unstructured.UnstructuredList{}
		list.SetGroupVersionKind(gvk.GroupVersion().WithKind(gvk.Kind + "List"))
		Expect(w.Live.List(ctx, list, client.InNamespace(s.namespace))).To(Succeed())
		for i := range list.Items {
			if list.Items[i].GetNamespace() != "" { // Cluster-wide resources belong to other specs.
				objects = append(objects, &list.Items[i])
			}
		}
	}
	return objects
}

func changesTagRule(entry plan.Entry) bool {
	writes := []lifecycle.Action{lifecycle.Create, lifecycle.Adopt, lifecycle.Update, lifecycle.Delete}
	return entry.Kind == "ImmutableTagRule" && slices.Contains(writes, entry.Action)
}
