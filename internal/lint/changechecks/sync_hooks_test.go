package changechecks_test

import (
	"strings"
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// By default Argo CD deletes a hook before it runs it again, and it runs Helm's install hooks in every sync.
func TestASyncDeletesAClaimThatIsAHook(t *testing.T) {
	editThatStartsSync := ConfigMap{Data: "a: " + Changed("b", "c")}.YAML()
	hookWithGeneratedName := strings.Replace(
		job{Name: "j-", Annotations: "argocd.argoproj.io/hook: Sync"}.YAML(),
		"{name: j-",
		"{generateName: j-",
		1,
	)

	RunCases(t, []Case{
		{
			Name: "refuses a claim that is a Helm install hook",
			Files: ArgoRelease{
				Template: Claim{Name: "data", Annotations: "helm.sh/hook: post-install"}.YAML() + editThatStartsSync,
				Spec:     AutomatedPrune,
			}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
		},
		{
			Name: "accepts a hook claim that is deleted only on failure",
			Files: ArgoRelease{
				Template: Claim{
					Name:        "data",
					Annotations: "argocd.argoproj.io/hook: Sync, argocd.argoproj.io/hook-delete-policy: HookFailed",
				}.YAML() + editThatStartsSync,
				Spec: AutomatedPrune,
			}.Files(),
		},
		{
			Name: "accepts a scratch claim that is deleted on success",
			Files: ArgoRelease{
				Template: Claim{
					Name:        "data",
					Annotations: "argocd.argoproj.io/hook: Sync, argocd.argoproj.io/hook-delete-policy: HookSucceeded",
				}.YAML() + editThatStartsSync,
				Spec: AutomatedPrune,
			}.Files(),
		},
		{
			Name: "accepts a claim that Argo CD skips",
			Files: ArgoRelease{
				Template: Claim{Name: "data", Annotations: "argocd.argoproj.io/hook: Skip"}.YAML() + editThatStartsSync,
				Spec:     AutomatedPrune,
			}.Files(),
		},
		{
			Name: "accepts a new hook with a generated name",
			Files: ArgoRelease{
				Template: Added(hookWithGeneratedName),
				Spec:     AutomatedPrune,
			}.Files(),
		},
		{
			Name: "accepts a recreated Application whose claim is skipped",
			Files: ArgoRelease{
				Template:    Claim{Name: "data", Annotations: "argocd.argoproj.io/hook: Skip"}.YAML(),
				Annotations: forceAndReplace,
				Metadata:    ResourcesFinalizer,
				Spec:        AutomatedPrune,
			}.Files().With(Files{"apps/other.yaml": editThatStartsSync}),
		},
	})
}

// The commit edits the old folder, which the Application may sync before it gets its new path.
func TestAnApplicationMaySyncItsOldFolderOnceMore(t *testing.T) {
	editThatStartsSync := ConfigMap{Data: "a: " + Changed("b", "c")}.YAML()
	leaveFolderWith := func(objects string) Files {
		return Files{
			"root.yaml": pruningRootApplication("apps"),
			"apps/web.yaml": Application{
				Name: "web",
				Path: Changed("a", "b"),
				Spec: "syncPolicy: {automated: {} }",
			}.YAML(),
			"a/all.yaml": objects + editThatStartsSync,
			"b/all.yaml": EmptyConfigMap("b"),
		}
	}

	RunCases(t, []Case{
		{
			Name: "accepts a hook Job in the old folder",
			Files: leaveFolderWith(job{
				Name:        "j",
				Namespace:   "web",
				Annotations: "argocd.argoproj.io/hook: Sync",
			}.YAML()),
		},
		{
			Name:         "refuses a forced claim in the old folder",
			Files:        leaveFolderWith(annotatedClaim(syncOptions("Force=true,Replace=true,Prune=false"))),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
		},
	})
}
