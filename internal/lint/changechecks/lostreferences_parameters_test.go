package changechecks_test

import (
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// A binding without its parameter denies every request or checks nothing, as parameterNotFoundAction says.
func TestRemovingTheParameterOfAnAdmissionPolicyIsReported(t *testing.T) {
	const (
		byName  = "name: limits, namespace: web, parameterNotFoundAction: Deny"
		byLabel = "selector: {matchLabels: {a: b}}, parameterNotFoundAction: Deny"
	)

	type binding struct{ resource, paramRef, manifests, kustomizationSpec string }
	clusterWith := func(b binding) Files {
		policy := admissionPolicy{
			Resource:    b.resource,
			Expression:  "true",
			Spec:        "paramKind: {apiVersion: v1, kind: ConfigMap}",
			BindingSpec: "paramRef: {" + b.paramRef + "}",
		}.YAML()
		return FluxApps{
			Spec:      b.kustomizationSpec,
			Manifests: policy + PodOwner{Kind: "Deployment", Name: "server", Namespace: "web"}.YAML() + b.manifests,
		}.Files()
	}

	labelledLimits := Object{Kind: "ConfigMap", Name: "limits", Namespace: "web", Metadata: "labels: {a: b}"}.YAML()

	RunCases(t, []Case{
		{
			Name: "refuses the removal of a named parameter",
			Files: clusterWith(binding{
				resource:          "deployments",
				paramRef:          byName,
				manifests:         Removed(EmptyConfigMap("limits")),
				kustomizationSpec: "prune: true",
			}),
			WantExitCode: 1,
			WantFindings: []string{"error ReferenceMissing"},
			WantOutput:   "such as those for Deployment web/server",
		},
		{
			Name: "refuses the removal of the only selected parameter",
			Files: clusterWith(binding{
				resource:          "deployments",
				paramRef:          byLabel,
				manifests:         Removed(labelledLimits),
				kustomizationSpec: "prune: true",
			}),
			WantExitCode: 1,
			WantFindings: []string{"error ReferenceMissing"},
			WantOutput:   "the deletion of ConfigMap web/limits",
		},
		{
			Name: "accepts the removal of one of two selected parameters",
			Files: clusterWith(binding{
				resource: "deployments",
				paramRef: byLabel,
				manifests: Removed(labelledLimits) +
					Object{Kind: "ConfigMap", Name: "more", Namespace: "web", Metadata: "labels: {a: b}"}.YAML(),
				kustomizationSpec: "prune: true",
			}),
		},
		{
			Name: "warns of a parameter that loses the selected label",
			Files: clusterWith(binding{
				resource: "deployments",
				paramRef: byLabel,
				manifests: Object{
					Kind:      "ConfigMap",
					Name:      "limits",
					Namespace: "web",
					Metadata:  "labels: {a: " + Changed("b", "c") + "}",
				}.YAML(),
				kustomizationSpec: "prune: true",
			}),
			WantFindings: []string{"warning ReferenceMissing"},
			WantOutput:   "this change of ConfigMap web/limits",
		},
		{
			Name: "warns of a removed parameter that is not pruned",
			Files: clusterWith(binding{
				resource:          "deployments",
				paramRef:          byName,
				manifests:         Removed(EmptyConfigMap("limits")),
				kustomizationSpec: "prune: false",
			}),
			WantFindings: []string{"warning ReferenceMissing"},
			WantOutput:   "on a new cluster",
		},
		{
			Name: "accepts a removed parameter with pruning disabled",
			Files: clusterWith(binding{
				resource: "deployments",
				paramRef: byName,
				manifests: Removed(Object{
					Kind:        "ConfigMap",
					Name:        "limits",
					Namespace:   "web",
					Annotations: fluxPruneDisabled,
				}.YAML()),
				kustomizationSpec: "prune: true",
			}),
		},
		{
			Name: "warns if the policy covers none of the objects",
			Files: clusterWith(binding{
				resource:          "cronjobs",
				paramRef:          byName,
				manifests:         Removed(EmptyConfigMap("limits")),
				kustomizationSpec: "prune: true",
			}),
			WantFindings: []string{"warning ReferenceMissing"},
			WantOutput:   "the API server denies every request that the binding covers",
		},
		{
			Name: "warns if the binding allows requests without its parameter",
			Files: clusterWith(binding{
				resource:          "deployments",
				paramRef:          "name: limits, namespace: web, parameterNotFoundAction: Allow",
				manifests:         Removed(EmptyConfigMap("limits")),
				kustomizationSpec: "prune: true",
			}),
			WantFindings: []string{"warning ReferenceMissing"},
			WantOutput:   "the policy checks nothing",
		},
		{
			Name: "accepts a parameter that was never in Git",
			Files: clusterWith(binding{
				resource:          "deployments",
				paramRef:          byName,
				manifests:         Added(EmptyConfigMap("more")),
				kustomizationSpec: "prune: true",
			}),
		},
	})
}
