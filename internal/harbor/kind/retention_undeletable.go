package kind

import (
	"context"
	"net/url"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/harbor/rules"
	"github.com/portcullis-operator/portcullis/internal/harborclient"
)

// Harbor refuses to delete some artifacts even if no retention rule retains them: an artifact with an immutable tag,
// an artifact whose signature has an immutable tag, and a child of an image index that stays.
// This file finds those artifacts, so that the forecast of a run does not count them as deleted.

// Beyond these limits an artifact counts as deletable, so the forecast can only become too high.
const (
	// maxChildren is the most children of image indexes that are tracked in one repository.
	maxChildren = 100_000
	// maxReads is the most requests of one artifactReader. A forecast has one reader for signatures,
	// and another for children without a platform.
	maxReads = 1000
)

// artifactQuery returns the query for listing artifacts. It asks for accessories, such as signatures, only if
// an immutable tag rule is enabled, because Harbor has to look them up for each artifact.
func (t *tally) artifactQuery() url.Values {
	hasEnabledRule := slices.ContainsFunc(t.immutableRules, func(rule tagRuleBody) bool { return !rule.Disabled })
	if !hasEnabledRule && t.lostRule == nil {
		return nil
	}
	return url.Values{"with_accessory": {"true"}}
}

// isImmutable reports whether every version of Harbor protects an artifact with these tags in the current repository.
// A rule for the repository "web" also protects the tags of "team/web", because a run drops the first segment of a
// nested name. The forecast counts those tags as deleted.
func (t *tally) isImmutable(tags []string) bool {
	return t.matcher.protection(t.repository, tags, t.immutableRules...) == rules.BothReadings
}

// isExposed reports whether the artifact loses its protection on any version of Harbor. The lost rule counts if it
// protects a tag of the artifact, or may protect the tag of its signature.
func (t *tally) isExposed(item artifact) bool {
	if t.lostRule == nil {
		return false
	}

	tags := item.tagNames()
	remaining := t.matcher.protection(t.repository, tags, t.immutableRules...)
	if len(item.Accessories) > 0 {
		tags = append(tags, item.signatureTag())
	}

	lost := t.matcher.protection(t.repository, tags, *t.lostRule)
	return lost.Without(remaining) != rules.NoReading
}

// signatureTag returns the tag that Cosign gives a signature: "sha256-abc.sig" for the artifact "sha256:abc".
func (a artifact) signatureTag() string { return strings.Replace(a.Digest, ":", "-", 1) + ".sig" }

// signaturesToCheck returns the digests of an artifact's Cosign signatures, if their usual tag would be immutable.
func (t *tally) signaturesToCheck(item artifact) []string {
	if len(item.Accessories) == 0 {
		return nil
	}

	if !t.isImmutable([]string{item.signatureTag()}) {
		return nil
	}

	var digests []string
	for _, attached := range item.Accessories {
		if attached.Type == "signature.cosign" {
			digests = append(digests, attached.Digest)
		}
	}
	return digests
}

// hasImmutableSignature reports whether one of the artifact's signatures really has an immutable tag.
// Each signature has to be read, because a signature that was pushed as an OCI referrer has no tag.
func (t *tally) hasImmutableSignature(signed *candidate) bool {
	return slices.ContainsFunc(signed.signatures, func(digest string) bool {
		tags := t.readSignature(t.repository, digest).tagNames()
		return len(tags) > 0 && t.isImmutable(tags)
	})
}

// linkToParents postpones the decision about an artifact that belongs to an image index until decideChildren.
func (t *tally) linkToParents(child *candidate, digest string) {
	child.parents = slices.Clone(t.indexesByChild[digest])
	if len(child.parents) > 0 {
		child.openDecisions++
		t.children = append(t.children, child)
	}
}

// registerIndex records an image index under the digests of its children, which Harbor lists later.
// It does nothing for an artifact without children.
func (t *tally) registerIndex(index *candidate, item artifact) {
	references := t.collectDescendants(item)
	if len(references) == 0 || len(t.indexesByChild)+len(references) > maxChildren {
		return
	}
	if t.indexesByChild == nil {
		t.indexesByChild = map[string][]*candidate{}
	}

	index.references = references
	for _, reference := range references {
		t.indexesByChild[reference.Child] = append(t.indexesByChild[reference.Child], index)
	}
}

// collectDescendants returns the children of an index, including the children of untagged indexes nested in it.
// Harbor does not list such a nested index, and keeps it as long as its parent.
func (t *tally) collectDescendants(index artifact) []artifactReference {
	// The slice is also the work queue, and grows during the loop.
	references := slices.Clone(index.References)
	for i := 0; i < len(references) && len(references) <= maxChildren; i++ {
		isImage := references[i].Platform != nil
		if isImage {
			continue
		}

		child := t.readChild(t.repository, references[i].Child)
		if len(child.Tags) == 0 {
			references = append(references, child.References...)
		}
	}

	return references
}

// unregisterIndex forgets an index that no policy retains, because it cannot keep its children.
func (t *tally) unregisterIndex(index *candidate) {
	isThisIndex := func(other *candidate) bool { return other == index }

	for _, reference := range index.references {
		remaining := slices.DeleteFunc(t.indexesByChild[reference.Child], isThisIndex)
		if len(remaining) == 0 {
			delete(t.indexesByChild, reference.Child)
		} else {
			t.indexesByChild[reference.Child] = remaining
		}
	}
}

// decideChildren runs at the end of a repository, and keeps each child whose parent is protected or retained.
// One loop is enough for nested indexes, because every child is listed after its parents.
// An index that only the signature of an untagged child protects counts as deleted, although Harbor keeps it.
func (t *tally) decideChildren() {
	for _, child := range t.children {
		for _, parent := range child.parents {
			child.protected = child.protected || parent.protected
			for policy, retainers := range parent.retainers {
				if retainers > 0 {
					child.retainers[policy]++
				}
			}
		}
		t.closeDecision(child)
	}

	t.indexesByChild = nil
	t.children = nil
}

// artifactReader reads single artifacts that are missing from Harbor's lists, with at most maxReads requests.
type artifactReader struct {
	harbor  *harborclient.Client
	project string

	// reads counts the calls of read.
	reads int
	// err is the first unexpected error. The caller checks it after the scan.
	err error
}

// read returns the artifact with the digest. The result is empty if the artifact no longer exists or the account may
// not read it. After an error or maxReads calls, the result is always empty.
func (r *artifactReader) read(ctx context.Context, repository, digest string) artifact {
	r.reads++
	if r.reads > maxReads || r.err != nil {
		return artifact{}
	}

	var item artifact
	path := artifactsPath(r.project, repository) + "/" + url.PathEscape(digest)
	err := r.harbor.GetObject(ctx, path, &item)
	if !harborclient.Is(err, harborclient.NotFound) && !harborclient.Is(err, harborclient.Forbidden) {
		r.err = err
	}

	return item
}
