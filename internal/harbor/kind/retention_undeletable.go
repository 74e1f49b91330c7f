package kind

import (
	"context"
	"net/url"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/harborclient"
)

// What a forecast looks into beyond the list of artifacts. Past these bounds an artifact counts as deletable.
const (
	// maxChildren is for the children of indexes in one repository.
	maxChildren = 100_000
	// maxReads is for the signatures of a project, and again for its children without a platform. Each takes a request.
	maxReads = 1000
)

// query asks for accessories only where they matter, since Harbor looks them up for each artifact.
func (t *tally) query() url.Values {
	if !slices.ContainsFunc(t.immutable, func(rule tagRuleBody) bool { return !rule.Disabled }) {
		return nil
	}
	return url.Values{"with_accessory": {"true"}}
}

func (t *tally) isImmutable(tags []string) bool {
	return slices.ContainsFunc(t.immutable, func(rule tagRuleBody) bool {
		return t.matcher.protects(rule, t.repository, tags)
	})
}

// signaturesOf returns the Cosign signatures of an artifact if the tag that Cosign gives them is immutable.
func (t *tally) signaturesOf(a artifact) []string {
	if len(a.Accessories) == 0 || !t.isImmutable([]string{strings.Replace(a.Digest, ":", "-", 1) + ".sig"}) {
		return nil
	}
	var digests []string
	for _, attached := range a.Accessories {
		if attached.Type == "signature.cosign" {
			digests = append(digests, attached.Digest)
		}
	}
	return digests
}

// hasImmutableSignature reports whether Harbor fails to delete a signature, and so its artifact.
// One that was pushed as a referrer has no tag.
func (t *tally) hasImmutableSignature(c *candidate) bool {
	return slices.ContainsFunc(c.signatures, func(digest string) bool {
		tags := t.readSignature(t.repository, digest).tagNames()
		return len(tags) > 0 && t.isImmutable(tags)
	})
}

// link ties an artifact to the indexes that have it, and an index to its children.
func (t *tally) link(c *candidate, a artifact) {
	c.parents = slices.Clone(t.indexes[a.Digest])
	if len(c.parents) > 0 {
		c.undecided++
		t.children = append(t.children, c)
	}

	references := t.referencesOf(a)
	if len(references) == 0 || len(t.indexes)+len(references) > maxChildren {
		return
	}
	if t.indexes == nil {
		t.indexes = map[string][]*candidate{}
	}

	c.references = references
	for _, reference := range references {
		t.indexes[reference.Child] = append(t.indexes[reference.Child], c)
	}
}

// referencesOf returns the children of an index, with those of the untagged indexes within it.
// Harbor does not list such an index, and keeps it as long as its parent.
func (t *tally) referencesOf(a artifact) []artifactReference {
	references := slices.Clone(a.References)
	for i := 0; i < len(references) && len(references) <= maxChildren; i++ {
		if references[i].Platform != nil {
			continue
		}
		if child := t.readChild(t.repository, references[i].Child); len(child.Tags) == 0 {
			references = append(references, child.References...)
		}
	}
	return references
}

// unlink forgets an index that no policy retains.
func (t *tally) unlink(c *candidate) {
	for _, reference := range c.references {
		t.indexes[reference.Child] = slices.DeleteFunc(t.indexes[reference.Child], func(index *candidate) bool {
			return index == c
		})
		if len(t.indexes[reference.Child]) == 0 {
			delete(t.indexes, reference.Child)
		}
	}
}

// decideChildren keeps the children of an index that stays: Harbor refuses to delete them. Each
// comes after its parents.
func (t *tally) decideChildren() {
	for _, c := range t.children {
		for _, parent := range c.parents {
			c.protected = c.protected || parent.protected
			for policy, rules := range parent.retainedBy {
				c.retainedBy[policy] += min(rules, 1)
			}
		}
		t.decide(c)
	}
	t.indexes = nil
	t.children = nil
}

// artifactReader reads single artifacts.
type artifactReader struct {
	harbor  *harborclient.Client
	project string

	reads int
	err   error
}

// read returns an empty artifact for one that is gone, that the account may not read, or that comes
// after an error or after too many others.
func (r *artifactReader) read(ctx context.Context, repository, digest string) artifact {
	var a artifact
	r.reads++
	if r.reads > maxReads || r.err != nil {
		return a
	}
	err := r.harbor.GetObject(ctx, artifactsPath(r.project, repository)+"/"+url.PathEscape(digest), &a)
	if !harborclient.Is(err, harborclient.NotFound) && !harborclient.Is(err, harborclient.Forbidden) {
		r.err = err
	}
	return a
}
