package compare

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"io"
	"io/fs"
	"path"
	"reflect"
	"strings"
	"sync"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/repo"
)

// selection decides which releases are rendered: all those of a cluster that a changed input reaches.
type selection struct {
	reached map[string]bool
	// charts maps the digest of a chart to the function that says whether it may declare releases.
	charts sync.Map
}

// selectClusters finds the clusters whose documents, or the inputs of whose releases, differ between the revisions.
func selectClusters(ctx context.Context, base, head Revision) (*selection, error) {
	s := &selection{reached: map[string]bool{}}
	before, err := s.survey(ctx, base)
	if err != nil {
		return nil, err
	}
	after, err := s.survey(ctx, head)
	if err != nil {
		return nil, err
	}
	for _, inputs := range []map[string]*clusterInputs{before, after} {
		for name := range inputs {
			s.reached[name] = !reflect.DeepEqual(before[name], after[name])
		}
	}
	return s, nil
}

// clusterInputs is all that the checks of a cluster depend on.
type clusterInputs struct {
	documents []documentInputs
	// signatures counts the releases with each signature.
	signatures map[string]int
}

type documentInputs struct {
	file            string
	object, applier map[string]any
}

// survey returns the inputs of each cluster. It renders only the charts that may declare further releases.
func (s *selection) survey(ctx context.Context, revision Revision) (map[string]*clusterInputs, error) {
	clusters := map[string]*clusterInputs{}
	of := func(name string) *clusterInputs {
		if clusters[name] == nil {
			clusters[name] = &clusterInputs{signatures: map[string]int{}}
		}
		return clusters[name]
	}
	for _, d := range revision.Snapshot.Documents {
		inputs := documentInputs{file: d.File, object: d.Object}
		if by := d.AppliedBy(); by != nil {
			inputs.applier = by.Object
		}
		of(d.Cluster).documents = append(of(d.Cluster).documents, inputs)
	}
	options := revision.Options
	options.Steps, options.Policies, options.Keep = nil, nil, true
	options.Only = func(d *repo.Document) bool {
		group := repo.GroupOf(d.GetAPIVersion())
		return group == repo.GroupApps || !repo.IsOperatorGroup(group)
	}
	options.Skip = func(e *lint.Entry) bool { return !s.declaresReleases(e.Release) }
	result, err := lint.Run(ctx, revision.Snapshot, options)
	if err != nil {
		return nil, err
	}
	for _, e := range result.Entries {
		if e.Release != nil {
			of(e.Cluster).signatures[revision.signature(e)]++
		}
	}
	return clusters, nil
}

func (s *selection) run(ctx context.Context, revision Revision) (*lint.Result, error) {
	options := revision.Options
	options.Keep = true
	options.Skip = func(e *lint.Entry) bool { return !s.reached[e.Cluster] && !s.declaresReleases(e.Release) }
	return lint.Run(ctx, revision.Snapshot, options)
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

// declaresReleases reports whether a release may render others. Those have inputs of their own, so it is never skipped.
func (s *selection) declaresReleases(r *lint.Release) bool {
	return r.Chart == nil || s.scan(r.Chart) || namesRelease(fmt.Sprint(r.Effective.Values()))
}

func namesRelease(text string) bool {
	return strings.Contains(text, "helm.toolkit.fluxcd.io/v") || strings.Contains(text, "argoproj.io/v") && strings.Contains(text, "Application")
}

func (s *selection) scan(c *chart.Chart) bool {
	stored, _ := s.charts.LoadOrStore(c.Digest, sync.OnceValue(func() bool {
		for _, file := range c.AllFiles() {
			ext := path.Ext(file.Name)
			if ext != ".tgz" && ext != ".md" && path.Base(file.Name) != "values.schema.json" && namesRelease(string(file.Data)) {
				return true
			}
		}
		return false
	}))
	return stored.(func() bool)()
}
