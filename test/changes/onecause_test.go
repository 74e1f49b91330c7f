package changes_test

import (
	"strings"
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// Objects that a change breaks for the same reason share one finding, which counts or names them all.
func TestOneCauseInAChangeIsOneFinding(t *testing.T) {
	accounts := Object{Kind: "ServiceAccount", Name: "one", Namespace: "web"}.YAML() +
		Object{Kind: "ServiceAccount", Name: "two", Namespace: "web"}.YAML()

	RunCases(t, []Case{
		{
			Name: "two kinds that wait for the CRDs of one release",
			Files: releaseOfCRDs("a.example.com", "b.example.com").With(Files{
				"apps/disks.yaml": Added(diskOf("a.example.com", "a") + diskOf("b.example.com", "b")),
			}),
			WantFindings: []string{"warning AppliedTooLate"},
			WantMatch:    `2 times.*AppliedTooLate`,
			WantNoMatch:  `(?s)AppliedTooLate.*AppliedTooLate`,
		},
		{
			Name:         "four kinds that wait for the CRDs of one release",
			Files:        addDisksBesideTheirCRDs("a.example.com", "b.example.com", "c.example.com", "d.example.com"),
			WantFindings: []string{"warning AppliedTooLate"},
			WantMatch:    `4 times.*AppliedTooLate`,
			WantNoMatch:  `(?s)AppliedTooLate.*AppliedTooLate`,
		},
		{
			Name: "two objects that conflict with one release",
			Files: FluxRelease{Template: accounts, WithNamespace: true}.Files().With(Files{
				"apps/accounts.yaml": Added(accounts),
			}),
			WantFindings: []string{"warning OwnerConflict"},
			WantMatch:    `renders ServiceAccount web/one.*the same goes for ServiceAccount web/two`,
		},
		{
			Name: "three CRDs that leave an unapplied folder, apart from a real loss",
			Files: FluxCluster(Files{
				"apps/all.yaml": EmptyConfigMap("a") + Removed(Claim{Name: "used", Namespace: "web"}.YAML()),
				"clusters/typo/a.yaml": Removed(
					DiskCRD{Group: "a.example.com"}.YAML() + DiskCRD{Group: "b.example.com"}.YAML(),
				),
				"clusters/typo/b.yaml": Removed(DiskCRD{Group: "c.example.com"}.YAML()),
			}),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss", "warning DataLoss"},
			WantOutput:   "c.example.com",
		},
	})
}

// The same holds without a base.
func TestOneCauseInARepositoryIsOneFinding(t *testing.T) {
	const prependContainer = `patches:
- target: {kind: Pod}
  patch: '- {op: add, path: /spec/containers/0, value: {name: proxy, image: proxy}}'
`
	const portsWithUnknownField = `values:
    ports:
    - {port: 1, name: p1, target: 1}
    - {port: 2, name: p2, target: 1}
    - {port: 3, name: p3, target: 1}
    - {port: 4, name: p4, target: 1}
`
	selfApplying := Files{
		"root.yaml": Application{Name: "root", Path: "apps", Source: "directory: {recurse: true}"}.YAML(),
	}
	for _, name := range []string{"a", "b", "c", "d"} {
		selfApplying["apps/"+name+"/application.yaml"] = Application{Name: name, Path: "apps/" + name}.YAML()
	}

	runCasesWithoutBase(t, []Case{
		{
			Name: "a container that has another index in each of two overlays",
			Files: Files{
				"base/kustomization.yaml": "resources: [pod.yaml]\n",
				"a/kustomization.yaml":    "resources: [../base]\n",
				"b/kustomization.yaml":    "resources: [../base]\n" + prependContainer,
				"base/pod.yaml": Object{
					Kind:      "Pod",
					Name:      "web",
					Namespace: "web",
					Body: "spec: {containers: [{name: web, image: web, " +
						"securityContext: {runAsUser: 0, runAsNonRoot: true}}]}",
				}.YAML(),
			},
			WantFindings: []string{"warning RunsAsRoot"},
		},
		{
			Name:         "four Applications that apply their own manifests",
			Files:        selfApplying,
			WantFindings: []string{"warning OwnerConflict"},
			WantOutput:   "its own manifest, and so does Application argocd/root",
		},
		{
			Name: "the same mistake in every item of a list",
			Files: FluxRelease{
				Template: Object{
					Kind: "Service",
					Name: "web",
					Body: "spec: {ports: {{ toJson .Values.ports }} }",
				}.YAML(),
				Spec: portsWithUnknownField,
			}.Files(),
			WantFindings: []string{"warning ObjectInvalid"},
			WantOutput:   "4 times",
		},
	})
}

// releaseOfCRDs returns a cluster whose release defines the kind Disk in each API group.
func releaseOfCRDs(groups ...string) Files {
	var definitions strings.Builder
	for _, group := range groups {
		definitions.WriteString(DiskCRD{Group: group}.YAML())
	}

	return FluxRelease{Template: definitions.String(), WithNamespace: true}.Files()
}

// addDisksBesideTheirCRDs returns a change that adds a Disk of each group to the folder of releaseOfCRDs.
func addDisksBesideTheirCRDs(groups ...string) Files {
	var disks strings.Builder
	for _, group := range groups {
		disks.WriteString(diskOf(group, group))
	}

	return releaseOfCRDs(groups...).With(Files{"apps/disks.yaml": Added(disks.String())})
}

// diskOf returns a Disk of an API group.
func diskOf(group, name string) string {
	return Object{APIVersion: group + "/v1", Kind: "Disk", Name: name, Namespace: "web", Body: "spec: {}"}.YAML()
}
