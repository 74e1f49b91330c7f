package changes_test

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	. "github.com/onsi/gomega"

	"github.com/portcullis-operator/portcullis/internal/cli"
	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// strictConfig makes even an uncertain loss an error, so that a wrongly reported one changes the exit code.
const strictConfig = "version: 1\nseverity: {DataLoss: error}\n"

// A file that no cluster gets may come or go, wherever it lies and whatever it repeats.
func TestAddingOrRemovingAnUnappliedFileIsNoLoss(t *testing.T) {
	root := Application{Name: "root", Metadata: ResourcesFinalizer, Path: "argocd", Spec: AutomatedPrune}.YAML()
	unappliedManifests := []string{
		root,
		strings.Replace(root, "prune: true", "prune: true, selfHeal: true", 1),
		Claim{Name: "old", Namespace: "web"}.YAML(),
		Application{Name: "old", Metadata: ResourcesFinalizer, Path: "retired-app", Spec: AutomatedPrune}.YAML(),
	}
	count := uint64(len(unappliedManifests))

	for seed := range count * *layoutSeeds {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			t.Parallel()
			g := NewWithT(t)
			random := rand.New(rand.NewPCG(seed, 6))
			folder := oneOf(random, "backup", "a", "docs", "zz")
			clusters := oneOf(random, "", "clusters: [{name: prod, paths: [bootstrap/root.yaml]}]\n")
			addOrRemove := Added
			if round := seed / count; round%2 == 1 {
				addOrRemove = Removed
			}
			files := Files{
				"bootstrap/root.yaml": root,
				"argocd/db.yaml": Application{
					Name:     "db",
					Metadata: ResourcesFinalizer,
					Path:     "apps/db",
					Spec:     AutomatedPrune,
				}.YAML(),
				"apps/db/claim.yaml":     Claim{Name: "data"}.YAML(),
				"retired-app/claim.yaml": Claim{Name: "posts"}.YAML(),
				".portcullis.yaml":       strictConfig + clusters,
				folder + "/file.yaml":    addOrRemove(unappliedManifests[seed%count]),
			}

			output, exitCode := Validate(t, files)
			g.Expect(exitCode).To(Equal(cli.ExitOK), "files: %v\n%s", files, output)

			// The unapplied file does not hide a real loss either.
			files["apps/db/claim.yaml"] = Removed(Claim{Name: "data"}.YAML()) + ConfigMap{Data: "a: b"}.YAML()
			output, exitCode = Validate(t, files)
			g.Expect(exitCode).To(Equal(cli.ExitFaults), "files: %v\n%s", files, output)
			g.Expect(output).To(ContainSubstring("web/data is deleted"))
		})
	}
}

// The base names a claim that no cluster has, because its release never rendered or nothing applied its file.
func TestRepairingABaseThatNeverAppliedAClaimIsNoLoss(t *testing.T) {
	for seed := range 2 * *layoutSeeds {
		repairs := randomRepairs(rand.New(rand.NewPCG(seed, 10)))
		repair := repairs[seed%uint64(len(repairs))]

		t.Run(fmt.Sprintf("seed %d repairs %s", seed, repair.name), func(t *testing.T) {
			t.Parallel()
			g := NewWithT(t)

			output, exitCode := Validate(t, repair.files.With(Files{".portcullis.yaml": strictConfig}))

			g.Expect(exitCode).NotTo(Equal(cli.ExitFaults), "files: %v\n%s", repair.files, output)
			if exitCode != cli.ExitOK {
				g.Expect(output).To(ContainSubstring("[NotCompared]"))
			}
		})
	}
}

// These changes resemble the repairs above, but do lose data.
func TestALossThatResemblesARepairIsRefused(t *testing.T) {
	mediaApp := withContainerFields(
		PodOwner{Kind: "Deployment", Name: "app", Namespace: "media", PodSpec: claimVolume("data")}.YAML(),
		dataMount,
	)
	optionalClaim := "{{ if not .Values.drop }}\n" + Claim{Name: "data"}.YAML() + "{{ end }}\n"

	RunCases(t, []Case{
		{
			Name: "an unmounted claim whose namesake in another namespace has its own user",
			Files: FluxCluster(Files{
				".portcullis.yaml": strictConfig,
				"apps/media.yaml":  Claim{Name: "data", Namespace: "media"}.YAML() + mediaApp,
				"apps/web.yaml":    deploymentThatUnmounts("app", "data"),
			}),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantMatch:    "error: .*no longer mounts claim data",
		},
		{
			Name: "a repair that also drops the claim",
			Files: FluxCluster(WebChart(optionalClaim)).With(Files{
				".portcullis.yaml": strictConfig,
				"apps/web.yaml": HelmRelease{
					Name: "web",
					Spec: repairedValuesFrom + "\n  values: {drop: " + Changed("false", "true") + "}",
				}.YAML(),
				"apps/values.yaml": ConfigMap{Name: "settings", Namespace: "web", Data: "values.yaml: '{}'"}.YAML(),
			}),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantMatch:    "error: .*web/data is deleted",
		},
	})
}

const dataMount = "volumeMounts: [{name: a, mountPath: /data}]"

var repairedValuesFrom = "valuesFrom: [{kind: ConfigMap, name: " + Changed("setings", "settings") + "}]"

// baseRepair is a change that corrects a mistake of the base.
type baseRepair struct {
	name  string
	files Files
}

// randomRepairs returns one repair of each kind, with random names.
func randomRepairs(random *rand.Rand) []baseRepair {
	claim := oneOf(random, "a", "data", "zz")
	valuesFile := Changed(oneOf(random, "prd", "a/prod"), "prod") + ".yaml"
	leftoverFile := oneOf(random, "backup", "old") + "/apps.yaml"
	namespace := oneOf(random, "", "web")
	shop := Changed("my_shop", "my-shop")
	chart := WebChart(Claim{Name: "'{{ .Values.name }}'"}.YAML())
	chart["charts/web/values.yaml"] = "name: default\n"

	return []baseRepair{
		{
			name: "the path of a values file",
			files: chart.With(Files{
				"app.yaml": Application{
					Name:   "web",
					Path:   "charts/web",
					Source: "helm: {valueFiles: [" + valuesFile + "]}",
					Spec:   AutomatedPrune,
				}.YAML(),
				"charts/web/prod.yaml": "name: " + claim + "\n",
			}),
		},
		{
			name: "the name in valuesFrom",
			files: FluxCluster(chart).With(Files{
				"apps/web.yaml": HelmRelease{Name: "web", Spec: repairedValuesFrom}.YAML(),
				"apps/values.yaml": ConfigMap{
					Name:      "settings",
					Namespace: "web",
					Data:      "values.yaml: 'name: " + claim + "'",
				}.YAML(),
			}),
		},
		{
			name: "malformed inline values",
			files: chart.With(Files{
				"app.yaml": Application{
					Name:   "web",
					Path:   "charts/web",
					Source: `helm: {values: "name: ` + claim + Removed(`\nmore: [`) + `"}`,
					Spec:   AutomatedPrune,
				}.YAML(),
			}),
		},
		{
			name: "a build that lists a missing file",
			files: FluxCluster(Files{
				"apps/kustomization.yaml": "resources: [claim.yaml" + Removed(", gone.yaml") + "]\n",
				"apps/claim.yaml":         Claim{Name: Changed("typo", claim), Namespace: "web"}.YAML(),
			}),
		},
		{
			name: "a leftover copy of a Kustomization",
			files: FluxCluster(Files{
				"apps/claim.yaml": Claim{Name: claim, Namespace: "web"}.YAML(),
				leftoverFile:      Removed(pruningKustomization("apps", "./apps")),
			}),
		},
		{
			name: "a mount of a claim of another namespace",
			files: FluxCluster(Files{
				"apps/claim.yaml": Claim{Name: claim, Namespace: "media"}.YAML(),
				"apps/web.yaml":   deploymentThatUnmounts("web", claim),
			}),
		},
		{
			name: "invalid names",
			files: FluxCluster(Files{
				"apps/claim.yaml": Claim{Name: claim + Changed("_1", "-1"), Namespace: "web"}.YAML(),
				"apps/shop.yaml":  Namespace(shop) + Claim{Name: claim, Namespace: shop}.YAML(),
			}),
		},
		{
			name: "a build that did not list the claim",
			files: FluxCluster(Files{
				"apps/kustomization.yaml": "namespace: web\nresources: [settings.yaml" + Added(", claim.yaml") + "]\n",
				"apps/settings.yaml":      ConfigMap{Data: "a: b"}.YAML(),
				"apps/claim.yaml":         Claim{Name: claim, Namespace: namespace}.YAML(),
			}),
		},
	}
}

// claimVolume returns the volumes of a pod that uses a claim.
func claimVolume(claim string) string {
	return "volumes: [{name: a, persistentVolumeClaim: {claimName: " + claim + "}}]"
}

// deploymentThatUnmounts returns a Deployment in web that mounts a claim in the base only.
func deploymentThatUnmounts(name, claim string) string {
	deployment := PodOwner{
		Kind:      "Deployment",
		Name:      name,
		Namespace: "web",
		PodSpec:   Removed(claimVolume(claim)),
	}.YAML()

	return strings.Replace(deployment, "'a:1'", "'a:1'"+Removed(", "+dataMount), 1)
}
