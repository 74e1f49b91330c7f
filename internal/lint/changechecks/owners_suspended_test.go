package changechecks_test

import (
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// A suspended Kustomization holds back the specs of its children, but not the files that they read.
func TestALossThatASuspendedAncestorHoldsBackIsAnError(t *testing.T) {
	toFolderWithoutClaim := Changed("./old", "./new")

	type chain struct{ appsSpec, parentSpec, childPath string }
	// nested returns a cluster in which apps applies parent, and parent applies child.
	// The folder old has the claim, and the folder new does not.
	nested := func(c chain) Files {
		return FluxApps{
			Spec:      "prune: true, " + c.appsSpec,
			Manifests: Kustomization{Name: "parent", Path: "./parent", Spec: "prune: true, " + c.parentSpec}.YAML(),
		}.Files().With(Files{
			"parent/all.yaml": Kustomization{Name: "child", Path: c.childPath, Spec: "prune: true"}.YAML(),
			"old/all.yaml":    EmptyConfigMap("a") + dataClaim,
			"new/all.yaml":    EmptyConfigMap("a"),
		})
	}

	claimRemovedFromOldFolder := Files{"old/all.yaml": EmptyConfigMap("a") + Removed(dataClaim)}

	RunCases(t, []Case{
		{
			Name:         "refuses a new path below a suspended parent",
			Files:        nested(chain{parentSpec: "suspend: true", childPath: toFolderWithoutClaim}),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "unless Kustomization flux-system/parent stays suspended",
		},
		{
			Name:         "refuses a new path if the parent is resumed",
			Files:        nested(chain{parentSpec: Removed("suspend: true"), childPath: toFolderWithoutClaim}),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
		},
		{
			// The parent may apply the commit before its suspension arrives.
			Name:         "refuses a new path if the same commit suspends the parent",
			Files:        nested(chain{parentSpec: Added("suspend: true"), childPath: toFolderWithoutClaim}),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
		},
		{
			Name: "refuses the change if a suspended grandparent holds back the parent's resumption",
			Files: nested(chain{
				appsSpec:   "suspend: true",
				parentSpec: Removed("suspend: true"),
				childPath:  toFolderWithoutClaim,
			}),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "unless Kustomization flux-system/apps stays suspended",
		},
		{
			// The parent still reads Git by itself, and hands the new path on.
			Name:         "refuses a new path if only the grandparent is suspended",
			Files:        nested(chain{appsSpec: "suspend: true", childPath: toFolderWithoutClaim}),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
		},
		{
			Name: "refuses a claim removed from the child's files",
			Files: nested(chain{parentSpec: "suspend: true", childPath: "./old"}).With(
				claimRemovedFromOldFolder,
			),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
		},
		{
			Name: "refuses a held-back path if the old folder loses the claim too",
			Files: nested(chain{parentSpec: "suspend: true", childPath: toFolderWithoutClaim}).With(
				claimRemovedFromOldFolder,
			),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
		},
		{
			Name: "refuses a new release name below a suspended Kustomization",
			Files: FluxRelease{Template: dataClaim, Spec: Added("releaseName: shop")}.Files().With(Files{
				"clusters/prod/apps.yaml": Kustomization{
					Name: "apps",
					Path: "./apps",
					Spec: "prune: true, suspend: true",
				}.YAML(),
			}),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "unless Kustomization flux-system/apps stays suspended",
		},
	})
}
