package gitlabchart

import (
	"fmt"
	"sync"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/binding"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/settings"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// review is an Input with the results that its checks share.
type review struct {
	Revision
	Installer
	Surroundings
	Previous Previous
	Files    *binding.Files

	chosen func() settings.Choices
	routes func() Routes
}

// with returns the review of another revision in the same place.
func (r *review) with(revision Revision) *review {
	out := *r
	out.Revision = revision
	out.chosen = sync.OnceValue(revision.Settings.Choices)
	out.routes = sync.OnceValue(revision.Routes)
	return &out
}

func (r *review) originOf(path string) values.Origin {
	return r.Settings.Effective().Origin(r.Settings.PathOf(path))
}

func (r *review) bindingsOf(revision Revision) binding.Set {
	return r.Files.Read(revision.Rendered.WithHooks(), revision.Key.Namespace, revision.Settings.Value)
}

// showsNames reports whether a message may name rendered objects. A chart can make names of referenced values.
func (r *review) showsNames() bool { return r.Audience == FileOwner || !r.Hidden }

// describe returns the kind and name of an object, as the audience may read them.
func (r *review) describe(kind, name string) string {
	if !r.showsNames() {
		return "a " + kind
	}
	if r.Audience == FileOwner {
		name = r.Effective.ForOwner().Secrets(r.Key.Name, r.Key.Namespace).Clean(name)
	}
	return fmt.Sprintf("%s %q", kind, name)
}

// unlessElsewhere ends a message about a missing route.
func (r *review) unlessElsewhere() string {
	if r.Partial {
		return ", unless one exists outside the release"
	}
	return ""
}

func notCompared(message string) []finding.Fault {
	return []finding.Fault{{Severity: finding.Warning, Code: finding.NotCompared, Message: message}}
}
