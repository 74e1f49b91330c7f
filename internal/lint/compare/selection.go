package compare

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"io"
	"io/fs"
	"path"
	"regexp"
	"strings"
	"sync"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/kube/apiserver"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/repo"
)

// selection decides which releases are rendered.
type selection struct {
	// inBase holds the signatures of the base's releases, and needed those that are rendered although they are unchanged.
	inBase, needed sync.Map
	// charts maps the digest of a chart to the function that returns its contents.
	charts sync.Map
}

// survey collects the signatures of the base. It renders only the charts that may declare further releases.
func survey(ctx context.Context, base Revision) (*selection, error) {
	s, options := &selection{}, base.Options
	options.Steps = nil
	options.Only = func(d *repo.Document) bool {
		group := repo.GroupOf(d.GetAPIVersion())
		return group == repo.GroupApps || !repo.IsOperatorGroup(group)
	}
	options.Skip = func(e *lint.Entry) bool {
		s.inBase.Store(base.signature(e), true)
		return !s.declaresReleases(e.Release)
	}
	_, err := lint.Run(ctx, base.Snapshot, options)
	return s, err
}

func (s *selection) run(ctx context.Context, base, head Revision) (before, after *lint.Result, err error) {
	var skipped sync.Map
	base.Options.Keep, head.Options.Keep = true, true
	head.Options.Skip = func(e *lint.Entry) bool {
		signature := head.signature(e)
		_, unchanged := s.inBase.Load(signature)
		if _, needed := s.needed.Load(signature); needed || !unchanged || s.declaresReleases(e.Release) {
			return false
		}
		skipped.Store(signature, true)
		return true
	}
	base.Options.Skip = func(e *lint.Entry) bool {
		_, ok := skipped.Load(base.signature(e))
		return ok
	}
	if after, err = lint.Run(ctx, head.Snapshot, head.Options); err == nil {
		before, err = lint.Run(ctx, base.Snapshot, base.Options)
	}
	return before, after, err
}

// widen adds the unchanged releases that the changes must be checked against, and reports whether there are any: those with the CRD
// of a changed resource, with resources of a changed CRD, or in a namespace where they may already own an added object.
func (s *selection) widen(c *Comparison) bool {
	type inCluster struct{ cluster, name string }
	resources, crds, namespaces := map[inCluster]bool{}, map[inCluster]bool{}, map[inCluster]bool{}
	for _, ch := range c.changes {
		n := cmp.Or(ch.after, ch.before)
		if n.id.kind == kindCRD {
			crds[inCluster{n.cluster(), n.text("spec", "group")}] = true
		} else if gvk := n.GroupVersionKind(); !apiserver.Knows(gvk) && len(n.installs) == 0 {
			resources[inCluster{n.cluster(), gvk.Group}] = true
		}
		if ch.before == nil && n.release != nil && n.role == regular {
			namespaces[inCluster{n.cluster(), n.id.namespace}] = true
		}
	}
	widened := false
	for _, r := range c.head.releases {
		if !r.entry.Unchanged || r.Chart == nil {
			continue
		}
		needed := namespaces[inCluster{r.entry.Cluster, r.Key.Namespace}]
		for group, defines := range s.scan(r.Chart).groups {
			needed = needed || crds[inCluster{r.entry.Cluster, group}] || defines && resources[inCluster{r.entry.Cluster, group}]
		}
		if needed {
			widened = true
			s.needed.Store(r.signature, true)
		}
	}
	return widened
}

// signature is equal for releases with the same inputs that the same chain of resources applies.
func (r Revision) signature(e *lint.Entry) string {
	if e.Parent != nil || e.Object.GetKind() != "HelmRelease" {
		return r.sign(e)
	}
	signature, known := r.digests.Load(e.Document) // It has one release, which each run asks about.
	if !known {
		signature = r.sign(e)
		r.digests.Store(e.Document, signature)
	}
	return signature.(string)
}

func (r Revision) sign(e *lint.Entry) string {
	sum, release := sha256.New(), e.Release
	inputs := []any{
		e.Cluster, r.target(e.Cluster), e.Installer().Object, release.Effective.Values(), release.Missing,
		r.Snapshot.Cluster(e.Cluster).Resource("", "Namespace", "", release.Key.Namespace),
	}
	for at := e; at != nil; at = at.Parent {
		inputs = append(inputs, at.Resource, at.Release.Key)
	}
	for by, depth := e.Document.AppliedBy(), 0; by != nil && depth < maxOwners; by, depth = by.AppliedBy, depth+1 {
		inputs = append(inputs, fmt.Sprint(identify(by.Object)))
	}
	if release.Chart != nil {
		inputs = append(inputs, release.Chart.Digest)
	} else if release.GitOps != nil {
		from := release.GitOps.Chart
		inputs = append(inputs, from.Repository, from.Name, from.Version)
		writeFolder(sum, from.Files, from.Path)
	}
	for _, input := range inputs {
		if err := json.NewEncoder(sum).Encode(input); err != nil {
			_, _ = fmt.Fprint(sum, input) // JSON has no NaN.
		}
	}
	return string(sum.Sum(nil))
}

// target returns a digest of what is known about the API server of a cluster.
func (r Revision) target(cluster string) string {
	digest, known := r.digests.Load(cluster)
	if !known {
		digest = fmt.Sprintf("%x", sha256.Sum256(fmt.Append(nil, r.Options.Cluster(cluster))))
		r.digests.Store(cluster, digest)
	}
	return digest.(string)
}

// writeFolder stands in for the digest of a chart that cannot be opened, such as one whose dependencies are missing.
func writeFolder(sum io.Writer, files fs.FS, folder string) {
	if files == nil {
		return
	}
	_ = fs.WalkDir(files, folder, func(name string, entry fs.DirEntry, err error) error {
		if err == nil && entry.Type().IsRegular() {
			data, _ := fs.ReadFile(files, name)
			_, _ = fmt.Fprintf(sum, "%s %x\n", name, sha256.Sum256(data))
		}
		return nil
	})
}

// contents is what the text of a chart says that it may render.
type contents struct {
	// groups has the API groups that it names, with true for those that it may define.
	groups   map[string]bool
	releases bool
}

// declaresReleases reports whether a release may render others. Those have inputs of their own, so it is never skipped.
func (s *selection) declaresReleases(r *lint.Release) bool {
	return r.Chart == nil || s.scan(r.Chart).releases || namesRelease(fmt.Sprint(r.Effective.Values()))
}

func namesRelease(text string) bool {
	return strings.Contains(text, "helm.toolkit.fluxcd.io/v") || strings.Contains(text, "argoproj.io/v") && strings.Contains(text, "Application")
}

func (s *selection) scan(c *chart.Chart) *contents {
	stored, _ := s.charts.LoadOrStore(c.Digest, sync.OnceValue(func() *contents {
		found := &contents{groups: map[string]bool{}}
		group := regexp.MustCompile(`^(?:- )?(apiVersion|group): *["']?([a-z0-9-]+\.[a-z0-9.-]+)`)
		for _, file := range c.AllFiles() {
			if ext := path.Ext(file.Name); ext != ".tgz" && ext != ".md" && path.Base(file.Name) != "values.schema.json" {
				found.add(string(file.Data), group)
			}
		}
		return found
	}))
	return stored.(func() *contents)()
}

func (c *contents) add(text string, group *regexp.Regexp) {
	defines := strings.Contains(text, "CustomResourceDefinition")
	c.releases = c.releases || namesRelease(text)
	for line := range strings.Lines(text) {
		if !strings.Contains(line, "apiVersion:") && !strings.Contains(line, "group:") {
			continue
		}
		if found := group.FindStringSubmatch(strings.TrimSpace(line)); found != nil {
			c.groups[strings.Clone(found[2])] = c.groups[found[2]] || defines && found[1] == "group"
		}
	}
}
