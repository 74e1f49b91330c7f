package fleet

import (
	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/repo"
)

// WithFlux returns targets that also know the Flux which the documents of a snapshot install. A
// version that is set already wins.
func WithFlux(snapshot *repo.Snapshot, target func(cluster string) lint.Target) func(cluster string) lint.Target {
	installations := fluxInstallationsOf(snapshot.Documents)
	return func(cluster string) lint.Target {
		t := target(cluster)
		found := installations.version(cluster)
		if t.Flux.Exact || t.Flux.Minor > found.Minor {
			found.Minor = t.Flux.Minor
			found.Exact = t.Flux.Exact
			found.LikelyBefore = 0
		}
		t.Flux = found
		return t
	}
}

// fluxInstallations holds what the documents of a repository say about the Flux of its clusters.
type fluxInstallations struct {
	ofCluster map[string]*flux.VersionEvidence
	// unapplied is from the documents that nothing is known to apply, such as those of a bootstrap script.
	unapplied flux.VersionEvidence
	// all is from every document outside the samples.
	all flux.VersionEvidence
}

func fluxInstallationsOf(documents []*repo.Document) *fluxInstallations {
	f := &fluxInstallations{ofCluster: map[string]*flux.VersionEvidence{}}
	for _, d := range documents {
		if f.ofCluster[d.Cluster] == nil {
			f.ofCluster[d.Cluster] = &flux.VersionEvidence{}
		}
		f.ofCluster[d.Cluster].Add(d.Object)
		if lint.IsSample(d.File) {
			continue
		}
		f.all.Add(d.Object)
		if d.AppliedBy() == nil {
			f.unapplied.Add(d.Object)
		}
	}

	return f
}

func (f *fluxInstallations) version(cluster string) flux.Version {
	if evidence := f.ofCluster[cluster]; evidence != nil && !evidence.Empty() && cluster != "" {
		return evidence.Version()
	}
	found := f.unapplied.Version()
	found.OwnNamespaceOnly = nil // The files may be those of another cluster.
	if others := f.all.Version(); others.Exact && !found.Exact {
		found.LikelyBefore = others.Minor + 1
	}
	return found
}
