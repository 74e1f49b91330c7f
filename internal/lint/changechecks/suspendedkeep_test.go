package changechecks_test

import (
	"strings"
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// An annotation that was committed while its owner was suspended is not on the live object, and protects nothing. The
// files do not tell whether it came before the suspension, so removing the object is a warning and not an error.
func TestASuspendedOwnerMayNotHaveAppliedAKeepAnnotation(t *testing.T) {
	const (
		adviceToResumeApps    = "first deploy spec.suspend: false on Kustomization flux-system/apps"
		adviceToResumeRelease = "first deploy spec.suspend: false on HelmRelease web/web"
	)
	resumed := "suspend: " + Changed("true", "false")
	protectedClaim := annotatedClaim(fluxPruneDisabled)
	release := HelmRelease{Name: "web"}.YAML()
	protectedRelease := strings.Replace(
		release,
		"namespace: web",
		"namespace: web, annotations: {"+fluxPruneDisabled+"}",
		1,
	)
	resumeAndRemove := func(release, template string) Files {
		return FluxApps{Spec: "prune: true, " + resumed, Manifests: Removed("---\n" + release)}.Files().With(
			WebChart(template),
		)
	}

	RunCases(t, []Case{
		{
			Name:         "refuses a removed claim protected by an annotation",
			Files:        FluxApps{Spec: "prune: true, " + resumed, Manifests: Removed(protectedClaim)}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   adviceToResumeApps,
		},
		{
			Name: "refuses a removed claim protected by a label",
			Files: FluxApps{
				Spec: "prune: true, " + resumed,
				Manifests: Removed(Claim{
					Name:      "data",
					Namespace: "web",
					Metadata:  "labels: {" + fluxPruneDisabled + "}",
				}.YAML()),
			}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   adviceToResumeApps,
		},
		{
			Name: "refuses a removed claim protected by commonMetadata",
			Files: FluxApps{
				Spec:      "prune: true, " + resumed + ", " + commonMetadata("annotations", fluxPruneDisabled),
				Manifests: Removed(dataClaim),
			}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   adviceToResumeApps,
		},
		{
			Name:         "refuses the change if the Kustomization stays suspended",
			Files:        FluxApps{Spec: "prune: true, suspend: true", Manifests: Removed(protectedClaim)}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   adviceToResumeApps,
		},
		{
			Name: "refuses a kept claim removed from a resumed HelmRelease",
			Files: FluxRelease{
				Template:      EmptyConfigMap("web") + Removed(annotatedClaim(helmKeepPolicy)),
				Spec:          resumed,
				WithNamespace: true,
			}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   adviceToResumeRelease,
		},
		{
			Name:         "refuses a removed release with a kept claim",
			Files:        resumeAndRemove(release, annotatedClaim(helmKeepPolicy)),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   adviceToResumeApps,
		},
		{
			Name:         "refuses a removed release that is itself protected",
			Files:        resumeAndRemove(protectedRelease, dataClaim),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   adviceToResumeApps,
		},
		{
			// Flux does not uninstall a suspended HelmRelease when it is deleted.
			Name: "accepts a removed release that is itself suspended",
			Files: resumeAndRemove(
				HelmRelease{Name: "web", Spec: "suspend: true"}.YAML(),
				annotatedClaim(helmKeepPolicy),
			),
		},
		{
			Name:  "accepts a removal without pruning",
			Files: FluxApps{Spec: "prune: false, " + resumed, Manifests: Removed(protectedClaim)}.Files(),
		},
		{
			Name: "accepts a removal if the suspension is new",
			Files: FluxApps{
				Spec:      "prune: true, suspend: " + Changed("false", "true"),
				Manifests: Removed(protectedClaim),
			}.Files(),
		},
		{
			Name:  "accepts a commit that only resumes the Kustomization",
			Files: FluxApps{Spec: "prune: true, " + resumed, Manifests: protectedClaim}.Files(),
		},
		{
			Name:  "accepts the removal after the resumption",
			Files: FluxApps{Spec: "prune: true", Manifests: Removed(protectedClaim)}.Files(),
		},
	})
}
