package changechecks_test

import (
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// Every sync recreates a forced claim or a hook. The Application may still sync the commit that turns automated sync
// off. The reason is that its new spec arrives only when the root syncs. A forced claim has Force=true and
// Replace=true.
func TestTurningOffAutomatedSyncProtectsOnlyLaterCommits(t *testing.T) {
	syncTurnedOff := "syncPolicy: {" + Removed("automated: {prune: true}") + "}"
	editThatStartsSync := ConfigMap{Data: "a: " + Changed("b", "c")}.YAML()
	removedExtraneousObject := Removed(
		Object{
			Kind:        "ConfigMap",
			Name:        "a",
			Namespace:   "web",
			Annotations: "argocd.argoproj.io/compare-options: IgnoreExtraneous",
		}.YAML(),
	)
	serviceWithFewerPorts := Object{
		Kind:        "Service",
		Name:        "a",
		Annotations: syncOptions("Replace=true"),
		Body:        "spec: {ports: [{name: a, port: 1}" + Removed(", {name: b, port: 2}") + "]}",
	}.YAML()
	forcedClaim := annotatedClaim(forceAndReplace)

	RunCases(t, []Case{
		{
			Name: "refuses the change if the claim also becomes a hook",
			Files: ArgoRelease{
				Template: Claim{
					Name:      "data",
					Namespace: "web",
					Metadata:  Added(annotations("argocd.argoproj.io/hook: Sync")),
				}.YAML() + editThatStartsSync,
				Spec: syncTurnedOff,
			}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "it is a hook that Argo CD deletes in every sync",
		},
		{
			Name:         "refuses the change if an extraneous object is also removed",
			Files:        ArgoRelease{Template: forcedClaim + removedExtraneousObject, Spec: syncTurnedOff}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
		},
		{
			Name:         "refuses the change if a replaced Service also loses a port",
			Files:        ArgoRelease{Template: forcedClaim + serviceWithFewerPorts, Spec: syncTurnedOff}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
		},
		{
			Name: "refuses the change if the Application also loses Replace",
			Files: ArgoRelease{
				Template: annotatedClaim(syncOptions("Force=true")) + editThatStartsSync,
				Spec:     "syncPolicy: {" + Removed("automated: {prune: true}, syncOptions: [Replace=true]") + "}",
			}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
		},
		{
			Name: "refuses the change if the claim also loses its options",
			Files: ArgoRelease{
				Template: Claim{Name: "data", Namespace: "web", Metadata: Removed(annotations(forceAndReplace))}.YAML(),
				Spec:     syncTurnedOff,
			}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
		},
		{
			Name: "refuses the change if the claim loses its options beside another edit",
			Files: ArgoRelease{
				Template: Claim{
					Name:      "data",
					Namespace: "web",
					Metadata:  Removed(annotations(forceAndReplace)),
				}.YAML() + editThatStartsSync,
				Spec: syncTurnedOff,
			}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "first deploy a commit that only turns off",
		},
		{
			Name: "refuses the change if another object is also pruned",
			Files: ArgoRelease{
				Template: forcedClaim + Removed(EmptyConfigMap("a")),
				Spec:     syncTurnedOff,
			}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "Force=true with Replace=true",
		},
		{
			Name: "refuses the change if only pruning is turned off",
			Files: ArgoRelease{
				Template: forcedClaim + Removed(EmptyConfigMap("a")),
				Spec:     "syncPolicy: {automated: {prune: " + Changed("true", "false") + "} }",
			}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
		},
		{
			Name: "accepts the change if the claim has no options",
			Files: ArgoRelease{
				Template: dataClaim + editThatStartsSync + Removed(EmptyConfigMap("a")),
				Spec:     syncTurnedOff,
			}.Files(),
		},
		{
			Name:         "refuses the change if another object is also edited",
			Files:        ArgoRelease{Template: forcedClaim + editThatStartsSync, Spec: syncTurnedOff}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "Force=true with Replace=true",
		},
		{
			Name: "refuses an edit beside a hook claim",
			Files: ArgoRelease{
				Template: annotatedClaim("argocd.argoproj.io/hook: Sync") + editThatStartsSync,
				Spec:     syncTurnedOff,
			}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "it is a hook that Argo CD deletes in every sync",
		},
		{
			Name:         "explains how to accept a commit that only turns the sync off",
			Files:        ArgoRelease{Template: forcedClaim, Spec: syncTurnedOff}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "for these steps only, add",
		},
		{
			Name: "warns if the sync was turned off in an earlier commit",
			Files: ArgoRelease{
				Template: Claim{Name: "data", Namespace: "web", Metadata: Removed(annotations(forceAndReplace))}.YAML(),
			}.Files(),
			WantFindings: []string{"warning DataLoss"},
			WantOutput:   "unless it is left out of every manual sync",
		},
		{
			Name: "refuses the change if the same spec also gets new values",
			Files: ArgoRelease{
				Template: forcedClaim + ConfigMap{Data: "a: '{{ .Values.a }}'"}.YAML(),
				Spec:     syncTurnedOff,
			}.Files().With(Files{
				"apps/web.yaml": Application{
					Name:   "web",
					Path:   "charts/web",
					Source: "helm: {valuesObject: {a: " + Changed("b", "c") + "}}",
					Spec:   syncTurnedOff,
				}.YAML(),
			}),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
		},
		{
			Name: "refuses the change if the Application is applied by hand",
			Files: WebChart(forcedClaim + editThatStartsSync).With(Files{
				"web.yaml": Application{Name: "web", Path: "charts/web", Spec: syncTurnedOff}.YAML(),
			}),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
		},
	})
}
