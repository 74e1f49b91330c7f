package gitlabchart

import (
	"cmp"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/portcullis-operator/portcullis/internal/kube/references"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// webListeners returns the names of the listeners at which requests for the hostname arrive. The chart names that
// listener first, before those for Geo and smartcards.
func webListeners(r *review, gateway *unstructured.Unstructured) []string {
	for _, route := range webRoutes(r) {
		for _, ref := range values.MapsAt(route.Object, "spec", "parentRefs") {
			section := values.StringAt(ref, "sectionName")
			if values.StringAt(ref, "name") == gateway.GetName() && section != "" {
				return []string{section}
			}
		}
	}

	byProtocol := map[string][]string{}
	for _, listener := range values.MapsAt(gateway.Object, "spec", "listeners") {
		if coversHost(cmp.Or(values.StringAt(listener, "hostname"), "*"), hostsOf(r.Settings)) {
			protocol := values.StringAt(listener, "protocol")
			byProtocol[protocol] = append(byProtocol[protocol], values.StringAt(listener, "name"))
		}
	}

	if len(byProtocol["HTTPS"]) > 0 {
		return byProtocol["HTTPS"]
	}

	return byProtocol["HTTP"]
}

// winningPolicies returns the ClientTrafficPolicy that Envoy Gateway applies to a listener: the listener's own before
// the Gateway's, and of those the oldest. It returns all that may win if the age of one is not known, as in a file.
func winningPolicies(
	policies []*unstructured.Unstructured,
	gateway *unstructured.Unstructured,
	listener string,
) []*unstructured.Unstructured {
	for _, section := range []string{listener, ""} {
		rivals := slices.DeleteFunc(slices.Clone(policies), func(policy *unstructured.Unstructured) bool {
			return !targets(policy, gateway, section)
		})
		if len(rivals) == 0 {
			continue
		}

		oldest := slices.MinFunc(rivals, func(a, b *unstructured.Unstructured) int {
			return cmp.Or(a.GetCreationTimestamp().Compare(b.GetCreationTimestamp().Time),
				cmp.Compare(a.GetName(), b.GetName()))
		})
		created := oldest.GetCreationTimestamp()
		if created.IsZero() {
			return rivals
		}

		return []*unstructured.Unstructured{oldest}
	}

	return nil
}

// targets reports whether a policy is for one listener of a Gateway or, with an empty section, for the whole Gateway.
func targets(policy, gateway *unstructured.Unstructured, section string) bool {
	single, _ := values.At(policy.Object, "spec", "targetRef").(map[string]any)
	for _, target := range append(values.MapsAt(policy.Object, "spec", "targetRefs"), single) {
		if values.StringAt(target, "name") == gateway.GetName() && values.StringAt(target, "sectionName") == section {
			return true
		}
	}

	own := labels.Set(references.Labels(values.At(gateway.Object, "metadata", "labels")))
	selectors := values.MapsAt(policy.Object, "spec", "targetSelectors")
	return section == "" && slices.ContainsFunc(selectors, func(target map[string]any) bool {
		var written metav1.LabelSelector
		err := runtime.DefaultUnstructuredConverter.FromUnstructured(target, &written)
		if err != nil {
			return false
		}
		selector, err := metav1.LabelSelectorAsSelector(&written)
		return err == nil && selector.Matches(own)
	})
}

func unescapesSlashes(policy *unstructured.Unstructured) bool {
	return values.StringAt(policy.Object, "spec", "path", "escapedSlashesAction") != "KeepUnchanged"
}
