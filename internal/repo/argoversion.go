package repo

import (
	"context"
	"path"
	"strings"
	"sync"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/repo/argoinstall"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// argoHelms says which Helm the Argo CD of each cluster has.
type argoHelms struct {
	// applied is from the objects that an owner sends to a cluster, and read from the files that those are made of.
	applied, read map[string]argoinstall.Helm
	// unapplied is from the other files, such as those of a bootstrap script, and all from every file.
	unapplied, all argoinstall.Helm
	// inFolder is from the unapplied files, by each name in their paths. A folder with the name of
	// a cluster is for that one.
	inFolder map[string]argoinstall.Helm
	// withHelm3 counts the files that install a release with Helm 3, and upgraded says that the
	// next revision has fewer.
	withHelm3 int
	upgraded  bool
}

// of returns the most direct evidence that there is for a cluster.
func (h argoHelms) of(cluster string) argoinstall.Helm {
	for _, found := range []argoinstall.Helm{h.applied[cluster], h.read[cluster], h.inFolder[path.Base(cluster)], h.unapplied} {
		if found != 0 {
			return found
		}
	}
	return h.all
}

func (r *Snapshot) argoHelms(files []argoFile) argoHelms {
	if declared := argoinstall.HelmOfRelease(r.options.ArgoCD.Version); declared != 0 {
		return argoHelms{all: declared}
	}

	h := argoHelms{
		applied:  map[string]argoinstall.Helm{},
		read:     map[string]argoinstall.Helm{},
		inFolder: map[string]argoinstall.Helm{},
	}
	inFile := map[string]argoinstall.Helm{}
	isRead := map[string]bool{}
	for _, file := range files {
		for _, object := range file.objects {
			inFile[file.name] |= argoinstall.HelmOf(object)
		}
	}

	for _, d := range r.Documents {
		by := d.AppliedBy()
		if by == nil || by.APIServer() != "" {
			continue
		}
		h.applied[d.Cluster] |= argoinstall.HelmOf(d.Object)
		for _, name := range r.filesBehind(d) {
			if found := inFile[name]; found != 0 {
				h.read[d.Cluster], isRead[name] = h.read[d.Cluster]|found, true
			}
		}
	}

	for name, found := range inFile {
		h.all |= found
		if found&argoinstall.Helm3 != 0 {
			h.withHelm3++
		}
		if isRead[name] {
			continue
		}
		h.unapplied |= found
		for folder := range strings.SplitSeq(strings.TrimSuffix(name, path.Ext(name)), "/") {
			h.inFolder[folder] |= found
		}
	}

	return h
}

// hasKustomize4 reports whether the declared Argo CD, or else each one that the files install, builds with Kustomize 4.
func (r *Snapshot) hasKustomize4(files []argoFile) bool {
	if declared := r.options.ArgoCD.Version; declared != "" {
		return argoinstall.HasKustomize4(declared)
	}

	found := false
	for _, file := range files {
		for _, object := range file.objects {
			if argoinstall.HelmOf(object) == 0 { // It installs none.
				continue
			}
			found = argoinstall.InstallsKustomize4(object)
			if !found {
				return false
			}
		}
	}

	return found
}

// SetNextRevision tells the snapshot which revision it is compared with. If that upgrades one of
// several installations of Argo CD, each cluster that may run it is taken to have Helm 3 here. It
// must be called before the snapshot is shared.
func (r *Snapshot) SetNextRevision(next *Snapshot) {
	own := r.helms
	r.helms = sync.OnceValue(func() argoHelms {
		h := own()
		h.upgraded = next.helms().withHelm3 < h.withHelm3
		return h
	})
}

// filesBehind returns the files that a document is made of. An Application adds those that say what
// its chart folders install.
func (r *Snapshot) filesBehind(d *Document) []string {
	name, _ := r.Inside(d.File)
	names := []string{name}
	if d.Built != nil {
		names = append(names, d.Built.Inputs...)
	}
	if deploy.KindOf(&d.Unstructured) != argocd.KindApplication ||
		argocd.DestinationOf(&d.Unstructured).APIServer() != "" {
		return names
	}

	source, _ := values.At(d.Object, "spec", "source").(map[string]any)
	for _, source := range append(values.MapsAt(d.Object, "spec", "sources"), source) {
		if dir := values.StringAt(source, "path"); dir != "" {
			names = append(
				names,
				path.Join(dir, "Chart.yaml"),
				path.Join(dir, "values.yaml"),
				path.Join(dir, "kustomization.yaml"),
			)
		}
	}

	return names
}

// ArgoCDHasHelm3 reports whether the Argo CD of the cluster is taken to render charts with Helm 3.
func (c *Cluster) ArgoCDHasHelm3() bool {
	if c.ArgoCDIsAmbiguous() {
		return c.snapshot.helms().upgraded
	}
	return c.snapshot.helms().of(c.name) == argoinstall.Helm3
}

// ArgoCDIsAmbiguous reports whether the files have releases of Argo CD with either Helm, and do not
// say which one the cluster runs.
func (c *Cluster) ArgoCDIsAmbiguous() bool {
	return c.snapshot.helms().of(c.name) == argoinstall.Helm3|argoinstall.Helm4
}

// kustomize returns that of the declared Argo CD, or else those of all that the files install.
func (r *Snapshot) kustomize(files func() []argoFile) argoinstall.Kustomize {
	found := argoinstall.KustomizeOfRelease(r.options.ArgoCD.Version)
	if found != 0 {
		return found
	}
	for _, file := range files() {
		for _, object := range file.objects {
			found |= argoinstall.KustomizeOf(object)
		}
	}
	return found
}

// WithKustomize57 returns the snapshot as it is if that version builds the overlays in some
// folders. It has no charts yet.
func (r *Snapshot) WithKustomize57(ctx context.Context, roots []string) (*Snapshot, error) {
	out, err := r.reload(ctx, Options{
		rendered:    r.options.rendered,
		formerRoots: r.options.formerRoots,
		kustomize57: roots,
	})
	if err != nil {
		return nil, err
	}
	out.followed = r.followed
	return out, nil
}
