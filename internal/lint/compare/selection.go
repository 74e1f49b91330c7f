package compare

import (
	"bytes"
	"context"
	"io/fs"
	"reflect"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/memo"
)

// reachedClusters returns the clusters whose checks may give another result in the new revision.
func reachedClusters(ctx context.Context, base, head Revision) (map[string]bool, error) {
	before, err := base.fleet.Survey(ctx)
	if err != nil {
		return nil, err
	}

	after, err := head.fleet.Survey(ctx)
	if err != nil {
		return nil, err
	}

	files := newFileChanges(base, head)
	reached := map[string]bool{}
	for name := range before {
		reached[name] = true
	}

	for name, c := range after {
		reached[name] = before[name] == nil || !sameInputs(base, head, before[name], c) || files.reach(c)
	}

	return reached, nil
}

// hasChangedFile reports whether a finding of the new revision stands in a file that has changed.
func (f *fileChanges) hasChangedFile(found lint.Finding) bool {
	name, _ := f.head.Inside(found.File)
	return found.File != "" && f.changed(name)
}

func sameInputs(base, head Revision, before, after *lint.Cluster) bool {
	sameEntry := func(a, b *lint.Entry) bool { return sameDocument(a, b) && sameRelease(base, head, a, b) }
	return base.target(before.Name) == head.target(after.Name) &&
		reflect.DeepEqual(before.Surroundings, after.Surroundings) &&
		slices.EqualFunc(before.Entries, after.Entries, sameEntry)
}

func sameDocument(a, b *lint.Entry) bool {
	sameFinding := func(a, b lint.Finding) bool {
		return a.Fingerprint == b.Fingerprint && a.Statement() == b.Statement()
	}
	return a.Failure == nil && b.Failure == nil && a.Document.File == b.Document.File && bytes.Equal(a.Document.FileText(), b.Document.FileText()) &&
		reflect.DeepEqual(a.Document.Object, b.Document.Object) && reflect.DeepEqual(a.Applier(), b.Applier()) &&
		slices.EqualFunc(a.Findings, b.Findings, sameFinding)
}

func sameRelease(base, head Revision, a, b *lint.Entry) bool {
	if a.Release == nil || b.Release == nil {
		return a.Release == b.Release
	}
	return a.Release.Inputs == b.Release.Inputs && base.signature(a) == head.signature(b)
}

// reach reports whether a build or a release of a cluster reads a changed file, or a finding stands in one.
func (f *fileChanges) reach(c *lint.Cluster) bool {
	var last []string
	for _, e := range c.Entries {
		if built := e.Document.Built; built != nil && !slices.Equal(built.Inputs, last) {
			last = built.Inputs
			if slices.ContainsFunc(last, f.changed) {
				return true
			}
		}
		valuesChange := e.Release != nil && slices.ContainsFunc(e.Release.Effective.Files(), f.changed)
		if valuesChange || f.reachUnbuilt(e) || slices.ContainsFunc(e.Document.Suspects, f.changed) ||
			slices.ContainsFunc(e.Findings, f.hasChangedFile) {
			return true
		}
	}

	return false
}

// target returns a digest of what is known about the API server of a cluster.
func (r Revision) target(cluster string) memo.Digest {
	return r.targets.Get(cluster, func() memo.Digest { return memo.Sum(r.Options.Cluster(cluster)) })
}

// folderContents returns the name and the text of each file at or below a path.
func folderContents(files fs.FS, folder string) (contents []any) {
	if files == nil {
		return nil
	}
	_ = fs.WalkDir(files, folder, func(name string, entry fs.DirEntry, err error) error {
		if err == nil && entry.Type().IsRegular() {
			data, _ := fs.ReadFile(files, name)
			contents = append(contents, name, data)
		}
		return nil
	})
	return contents
}
