package checks

import (
	"context"
	"slices"
	"sync"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/repo"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// sharedKeys removes the warnings about an unknown key that is also given to another chart of the
// cluster, which does not call it unknown. Such a key cannot be deleted.
func sharedKeys(_ context.Context, c *lint.Cluster) error {
	type key struct {
		at    repo.Position
		topic string
	}
	unknown := map[*lint.Entry][]values.Path{}
	decided := map[key]bool{}
	releases := slices.DeleteFunc(c.Releases(), func(e *lint.Entry) bool { return e.Release.GitOps == nil })
	for _, e := range releases {
		unknown[e] = unknownKeys(e)
	}

	for _, e := range releases {
		e.Hide(lint.UsedElsewhere, func(i int, f lint.Finding) bool {
			k := key{f.Position, f.Topic}
			if _, ok := decided[k]; !ok && unknown[e][i] != nil {
				decided[k] = readElsewhere(e, f.Position, unknown[e][i], releases, unknown)
			}
			return decided[k]
		})
	}

	return nil
}

// unknownKeys returns for each finding the key that it calls unknown, or nil.
func unknownKeys(e *lint.Entry) []values.Path {
	out := make([]values.Path, len(e.Findings))
	paths := sync.OnceValue(func() map[string]values.Path {
		byField := map[string]values.Path{}
		for _, leaf := range e.Release.Effective.Leaves() {
			for i := range leaf.Path {
				byField[e.Release.Effective.Origin(leaf.Path[:i+1]).Field] = leaf.Path[:i+1]
			}
		}
		return byField
	})
	for i, f := range e.Findings {
		if f.Code == finding.UnknownValue {
			out[i] = paths()[f.OriginalFault().Field]
		}
	}

	return out
}

func readElsewhere(
	e *lint.Entry,
	at repo.Position,
	key values.Path,
	releases []*lint.Entry,
	unknown map[*lint.Entry][]values.Path,
) bool {
	covers := func(p values.Path) bool { return p != nil && len(p) <= len(key) && slices.Equal(p, key[:len(p)]) }
	source := e.Release.Effective.Origin(key).In.Name
	return slices.ContainsFunc(releases, func(other *lint.Entry) bool {
		r := other.Release
		if r.GitOps.Chart.Name == e.Release.GitOps.Chart.Name || !r.Effective.SetAnywhere(key) ||
			slices.ContainsFunc(unknown[other], covers) {
			return false
		}
		return slices.ContainsFunc(r.Effective.Origins(key), func(origin values.Origin) bool {
			return origin.In.Name == source && other.Locate(finding.Fault{}.At(origin)) == at
		})
	})
}
