package changes_test

import (
	"flag"
	"fmt"
	"hash/fnv"
	"math/rand/v2"
	"regexp"
	"strings"
	"testing"

	. "github.com/onsi/gomega"

	"github.com/portcullis-operator/portcullis/internal/cli"
	"github.com/portcullis-operator/portcullis/internal/testing/spec"
	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

var resolvingSeeds = flag.Int("resolving-seeds", 1, "number of repositories for each kind of provider and each edit")

var (
	// unresolvedReference matches the findings that say that a reference does not resolve.
	unresolvedReference = regexp.MustCompile(
		`(?m): (error|warning): .*\[(ReferenceMissing|DependencyMissing|NamespaceMissing)\]$`,
	)
	// cascadingDeletion matches the deletion of a Namespace or a CRD, which deletes the user too.
	cascadingDeletion = regexp.MustCompile(`(?m): error: .* is deleted with every.*$`)
)

// A reference that resolved in the base, and no longer does, is reported. One that follows its provider is not.
func TestDeletingOrRenamingAReferencedObjectIsReported(t *testing.T) {
	seeds := *resolvingSeeds
	if spec.AllTrials() {
		seeds = max(seeds, 12)
	}
	edits := []struct {
		name         string
		edit         referenceEdit
		wantReported bool
	}{
		{name: "the provider is deleted", edit: referenceEdit{deleteProvider: true}, wantReported: true},
		{name: "the provider is renamed", edit: referenceEdit{renameProvider: true}, wantReported: true},
		{name: "both are renamed", edit: referenceEdit{renameProvider: true, renameReference: true}},
	}

	for _, pair := range referencePairs() {
		t.Run(pair.name, func(t *testing.T) {
			t.Parallel()
			g := NewWithT(t)
			nameHash := fnv.New64()
			_, _ = fmt.Fprint(nameHash, pair.name) // A hash does not fail.

			for seed := range seeds {
				random := rand.New(rand.NewPCG(uint64(seed), nameHash.Sum64()))
				for _, tt := range edits {
					repository := randomReferenceRepository(pair, random)

					output, exitCode := Validate(t, repository.files(pair, tt.edit))

					details := fmt.Sprintf("seed %d, %s, %+v:\n%s", seed, tt.name, repository, output)
					g.Expect(exitCode).NotTo(Equal(cli.ExitFailure), details)
					findings := unresolvedReference.FindAllString(output, -1)
					if tt.wantReported {
						findings = append(findings, cascadingDeletion.FindString(output))
						g.Expect(findings).To(ContainElement(ContainSubstring(repository.name)), details)
					} else {
						g.Expect(findings).To(BeEmpty(), details)
					}
				}
			}
		})
	}
}

// The provider stays, and the reference gets a name that nothing has. Unavailable manifests are no excuse for it.
func TestAReferenceThatIsPointedAtNothingIsReported(t *testing.T) {
	for _, pair := range referencePairs() {
		if pair.mayComeWithCluster {
			continue
		}
		t.Run(pair.name, func(t *testing.T) {
			t.Parallel()
			g := NewWithT(t)
			repository := referenceRepository{name: "basket", vendor: true}

			output, exitCode := Validate(t, repository.files(pair, referenceEdit{renameReference: true}))

			g.Expect(exitCode).NotTo(Equal(cli.ExitFailure), output)
			g.Expect(output).To(MatchRegexp(unresolvedReference.String()))
		})
	}
}

// referenceEdit is what a change does to the two objects of a referencePair.
type referenceEdit struct{ deleteProvider, renameProvider, renameReference bool }

// referenceRepository describes the surroundings of a referencePair.
type referenceRepository struct {
	name     string // That of the provider in the base.
	prefix   string // The namePrefix of the overlay.
	argoCD   bool   // An Application applies the pair, instead of Flux.
	inChart  bool   // A chart renders the provider.
	vendor   bool   // The cluster also has manifests that are not available.
	operator bool   // An unrelated custom resource mentions the name.
}

// randomReferenceRepository draws surroundings that suit a pair.
func randomReferenceRepository(pair referencePair, random *rand.Rand) referenceRepository {
	repository := referenceRepository{name: oneOf(random, "basket", "till-main", "orders-eu")}
	repository.operator = random.IntN(2) == 0
	repository.argoCD = !pair.fluxOnly && random.IntN(2) == 0
	repository.vendor = !repository.argoCD && random.IntN(2) == 0
	if !pair.fixedName && random.IntN(2) == 0 {
		repository.prefix = "blue-"
	}
	fitsInChart := !repository.argoCD && !pair.fluxOnly && pair.generator == "" && repository.prefix == ""
	repository.inChart = fitsInChart && random.IntN(3) == 0

	return repository
}

// files returns the repository with the pair, before and after the edit.
func (r referenceRepository) files(pair referencePair, edit referenceEdit) Files {
	withName := func(manifest string, renamed bool) string {
		if renamed {
			return strings.ReplaceAll(manifest, "NAME", Changed(r.name, "warehouse"))
		}
		return strings.ReplaceAll(manifest, "NAME", r.name)
	}
	editProvider := func(manifest string) string {
		manifest = withName(manifest, edit.renameProvider)
		if edit.deleteProvider {
			return Removed(manifest)
		}
		return manifest
	}

	files := Files{
		"first/all.yaml":          EmptyConfigMap("first"),
		"second/all.yaml":         EmptyConfigMap("second"),
		"apps/kustomization.yaml": "namePrefix: '" + r.prefix + "'\nresources: [user.yaml, provider.yaml]\n",
		"apps/user.yaml":          withName(pair.user, edit.renameReference),
	}
	if pair.generator != "" {
		generator := editProvider(pair.generator + ": [{name: NAME, namespace: web, literals: [a=b]}]\n")
		files["apps/kustomization.yaml"] += "configurations: [references.yaml]\n" + generator
		files["apps/references.yaml"] = "nameReference: [{kind: ConfigMap, " +
			"fieldSpecs: [{kind: Kustomization, path: spec/postBuild/substituteFrom/name}]}]\n"
	}

	provider := editProvider(pair.provider)
	if r.inChart {
		files = files.With(WebChart(EmptyConfigMap("chart") + provider))
		provider = "---\n" + HelmRelease{Name: "web"}.YAML()
	}
	if r.operator {
		provider += Object{
			APIVersion: "example.org/v1",
			Kind:       "Report",
			Name:       "weekly",
			Namespace:  "web",
			Body:       "spec: {about: " + r.name + "}",
		}.YAML()
	}
	files["apps/provider.yaml"] = EmptyConfigMap("filler") + provider

	if r.argoCD {
		return files.With(Files{
			"root.yaml": Application{
				Name: "root",
				Path: "apps",
				Spec: "syncPolicy: {automated: {prune: true}, syncOptions: [CreateNamespace=true]}",
			}.YAML(),
		})
	}
	if r.vendor {
		kustomization := strings.Replace(
			pruningKustomization("snapshots", "./deploy"),
			"GitRepository, name: flux-system",
			"OCIRepository, name: snapshots",
			1,
		)
		files["clusters/prod/vendor.yaml"] = kustomization +
			Object{
				APIVersion: "source.toolkit.fluxcd.io/v1",
				Kind:       "OCIRepository",
				Name:       "snapshots",
				Namespace:  "flux-system",
				Body:       "spec: {interval: 1h, url: 'oci://registry.example.com/snapshots'}",
			}.YAML()
	}

	return FluxCluster(files)
}
