package changes

import (
	"flag"
	"fmt"
	"hash/fnv"
	"math/rand/v2"
	"regexp"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/testing/spec"
)

var resolvingSeeds = flag.Int("resolving-seeds", 1, "number of repositories for each kind of provider and each edit")

// resolvingScene is a repository in which one object refers to another. Its fields are the seeded choices.
type resolvingScene struct {
	provision
	name, prefix string
	// argo says that an Application applies it, and inChart that a chart of Flux renders the provider.
	argo, inChart bool
	// vendor adds manifests that are not available, and operator a custom resource that mentions the name.
	vendor, operator bool
}

func newResolvingScene(p provision, r *rand.Rand) resolvingScene {
	s := resolvingScene{provision: p, name: []string{"basket", "till-main", "orders-eu"}[r.IntN(3)], operator: r.IntN(2) == 0}
	s.argo = !p.fluxOnly && r.IntN(2) == 0
	s.vendor = !s.argo && r.IntN(2) == 0
	if !p.fixedName && r.IntN(2) == 0 {
		s.prefix = "blue-"
	}
	s.inChart = !s.argo && !p.fluxOnly && p.generator == "" && s.prefix == "" && r.IntN(3) == 0
	return s
}

// files gives the provider and the reference their names in the new revision. A provider without a name is deleted.
func (s resolvingScene) files(provided, needed string) Files {
	change := func(template, name string) string {
		next := ""
		if name != "" {
			next = strings.ReplaceAll(template, "NAME", name)
		}
		return "<<" + strings.ReplaceAll(template, "NAME", s.name) + "|" + next + ">>"
	}
	files := Files{"first/all.yaml": InWeb("ConfigMap", "first", ""), "second/all.yaml": InWeb("ConfigMap", "second", "")}
	kustomization, provider := "namePrefix: '"+s.prefix+"'\nresources: [user.yaml, provider.yaml]\n", change(s.provider, provided)
	if s.generator != "" {
		kustomization += "configurations: [references.yaml]\n" + change(s.generator+": [{name: NAME, namespace: web, literals: [a=b]}]\n", provided)
		files["apps/references.yaml"] = "nameReference: [{kind: ConfigMap, fieldSpecs: [{kind: Kustomization, path: spec/postBuild/substituteFrom/name}]}]\n"
	}
	if s.inChart {
		files = files.With(Chart(InWeb("ConfigMap", "chart", "") + provider))
		provider = "---\n" + HelmRelease("web", "")
	}
	if s.operator {
		provider += Object("example.org/v1", "Report", "weekly, namespace: web", "spec: {about: "+s.name+"}")
	}
	files["apps/kustomization.yaml"], files["apps/user.yaml"] = kustomization, change(s.user, needed)
	files["apps/provider.yaml"] = InWeb("ConfigMap", "filler", "") + provider
	if s.argo {
		return files.With(Files{"root.yaml": Application("root", "apps", "syncPolicy: {automated: {prune: true}, syncOptions: [CreateNamespace=true]}")})
	}
	if s.vendor {
		files["clusters/prod/vendor.yaml"] = strings.Replace(Kustomization("snapshots", "./deploy", "prune: true"), "GitRepository, name: flux-system", "OCIRepository, name: snapshots", 1) +
			Object("source.toolkit.fluxcd.io/v1", "OCIRepository", "snapshots, namespace: flux-system", "spec: {interval: 1h, url: 'oci://registry.example.com/snapshots'}")
	}
	return Manifests(files)
}

// unresolved matches the findings that say that a reference does not resolve.
var unresolved = regexp.MustCompile(`(?m): (error|warning): .*\[(ReferenceMissing|DependencyMissing|NamespaceMissing)\]$`)

// takesAlong matches the deletion of a Namespace or a CRD, which deletes the user too.
var takesAlong = regexp.MustCompile(`(?m): error: .* is deleted with every.*$`)

// A reference that resolved in the base, and no longer does, is reported. One that follows its provider is not.
func TestWhatStopsResolvingIsReported(t *testing.T) {
	const other = "warehouse"
	seeds := *resolvingSeeds
	if spec.AllTrials() {
		seeds = max(seeds, 12)
	}
	for kind, p := range provisions() {
		t.Run(kind, func(t *testing.T) {
			t.Parallel()
			stream := fnv.New64()
			_, _ = fmt.Fprint(stream, kind) // A hash does not fail.
			for seed := range seeds {
				r := rand.New(rand.NewPCG(uint64(seed), stream.Sum64()))
				for _, edit := range []string{"deleted", "renamed", "both renamed"} {
					s := newResolvingScene(p, r)
					provided, needed := other, s.name
					if edit == "deleted" {
						provided = ""
					}
					if edit == "both renamed" {
						needed = other
					}
					out, _ := Run(t, s.files(provided, needed).Write(t), "validate")
					found := strings.Join(unresolved.FindAllString(out, -1), "\n")
					right := found == ""
					if needed != provided {
						right = strings.Contains(found+takesAlong.FindString(out), s.name)
					}
					if !right {
						s.provision = provision{} // The name of the test tells it.
						t.Errorf("seed %d, %s, %+v:\n%s", seed, edit, s, out)
					}
				}
			}
		})
	}
}

func TestAReferenceThatIsPointedAtNothingIsReported(t *testing.T) {
	for kind, p := range provisions() {
		// A class may come with the cluster, and so may a namespace or a CRD.
		if kind == "PriorityClass" || kind == "Namespace" || kind == "CRD" {
			continue
		}
		t.Run(kind, func(t *testing.T) {
			t.Parallel()
			s := resolvingScene{provision: p, name: "basket", vendor: true}
			if out, _ := Run(t, s.files(s.name, "warehouse").Write(t), "validate"); !unresolved.MatchString(out) {
				t.Errorf("not reported:\n%s", out)
			}
		})
	}
}
