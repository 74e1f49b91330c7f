package changechecks_test

import (
	"strings"
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// Argo CD deletes the live object that has the name of a hook, or that has Force=true and Replace=true. Any change to
// an Application's manifests can start a sync, and Argo CD runs Helm's install and upgrade hooks in each.
func TestASyncLosesDataOnlyIfItRecreatesAnExistingClaim(t *testing.T) {
	hookClaim := annotatedClaim(helmHook("pre-install,pre-upgrade"))
	editThatStartsSync := ConfigMap{Data: "a: " + Changed("b", "c")}.YAML()

	RunCases(t, []Case{
		{
			Name: "refuses a change of another hook alone",
			Files: ArgoRelease{
				Template: hookClaim + JobWithChangedImage{Name: "j", Annotations: helmHook("pre-upgrade")}.YAML(),
				Spec:     AutomatedPrune,
			}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "it is a hook that Argo CD deletes in every sync",
		},
		{
			Name: "accepts a hook with a generated name",
			Files: ArgoRelease{
				Template: strings.Replace(hookClaim, "{name: data", "{generateName: data-", 1) + editThatStartsSync,
				Spec:     AutomatedPrune,
			}.Files(),
		},
		{
			Name: "refuses a new Application whose hook has the name of a live claim",
			Files: ArgoRelease{Template: hookClaim + editThatStartsSync, Spec: AutomatedPrune}.Files().With(
				Files{
					"apps/web.yaml": EmptyConfigMap("root") + Removed(annotatedClaim(syncOptions("Prune=false"))) +
						Added(Application{Name: "web", Path: "charts/web", Spec: AutomatedPrune}.YAML()),
				},
			),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "a hook that Argo CD deletes",
		},
		{
			Name: "blames the one of two equally named claims that had the options",
			Files: Files{
				"a.yaml":     Application{Name: "a", Path: "a", Spec: AutomatedPrune}.YAML(),
				"a/all.yaml": dataClaim + EmptyConfigMap("a"),
				"b.yaml":     Application{Name: "b", Path: "b", Spec: AutomatedPrune}.YAML(),
				"b/all.yaml": Claim{
					Name:      "data",
					Namespace: "web",
					Metadata:  Removed(annotations(forceAndReplace)),
				}.YAML() + editThatStartsSync,
			},
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantMatch:    "b/all.yaml:.*Force=true with Replace=true",
		},
	})
}
