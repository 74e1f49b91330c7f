package lint

import (
	"slices"
	"sync"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/repo"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// dropSharedKeys removes the warnings about an unknown key that is also given to another chart, which does not call it unknown.
// Such a key cannot be deleted.
func dropSharedKeys(entries []*Entry) {
	type key struct {
		at    repo.Position
		topic string
	}
	unknown, decided := map[*Entry][]values.Path{}, map[key]bool{}
	releases := slices.DeleteFunc(slices.Clone(entries), func(e *Entry) bool { return e.Release == nil || e.Release.GitOps == nil })
	for _, e := range releases {
		unknown[e] = e.unknownKeys()
	}
	for _, e := range releases {
		var kept []Finding
		for i, f := range e.Findings {
			k := key{f.Position, f.Topic}
			if _, ok := decided[k]; !ok && unknown[e][i] != nil {
				decided[k] = readElsewhere(e, f.Position, unknown[e][i], releases, unknown)
			}
			if !decided[k] {
				kept = append(kept, f)
			}
		}
		e.Findings = kept
	}
}

// unknownKeys returns for each finding the key that it calls unknown, or nil.
func (e *Entry) unknownKeys() []values.Path {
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
			out[i] = paths()[f.reported.Field]
		}
	}
	return out
}

func readElsewhere(e *Entry, at repo.Position, key values.Path, releases []*Entry, unknown map[*Entry][]values.Path) bool {
	covers := func(p values.Path) bool { return p != nil && len(p) <= len(key) && slices.Equal(p, key[:len(p)]) }
	source := e.Release.Effective.Origin(key).In.Name
	return slices.ContainsFunc(releases, func(other *Entry) bool {
		r := other.Release
		if r.GitOps.Chart.Name == e.Release.GitOps.Chart.Name || !r.Effective.SetAnywhere(key) || slices.ContainsFunc(unknown[other], covers) {
			return false
		}
		origin := r.Effective.Origin(key)
		return origin.In.Name == source && other.Locate(finding.Fault{}.At(origin)) == at
	})
}
